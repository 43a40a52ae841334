package io.rollcall.etcd;

import static io.rollcall.registry.support.RegistryFailures.describeInstance;

import io.rollcall.model.ServiceInstance;
import io.rollcall.registry.Lease;
import io.rollcall.registry.RegistryException;
import io.rollcall.registry.RegistryException.Kind;
import io.rollcall.registry.internal.json.Json;
import io.rollcall.registry.internal.lease.JointHeartbeats;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Registers, renews and deregisters instances in etcd. Each instance has one key, and all keys of this process share
 * one lease. etcd deletes the keys when the lease expires. Writes use compare-and-swap, so an older generation of an
 * instance can never replace or remove a newer generation.
 *
 * <p>An instance can be renewed through any member of the cluster, because a renewal reads the lease id from the
 * instance's key.
 *
 * <p>This class is thread-safe. Its monitor keeps concurrent registrations from each requesting a lease.
 */
final class EtcdRegistrations implements JointHeartbeats.Sender {
    private static final int MAX_ATTEMPTS = 5;
    private static final int HEARTBEATS_PER_TTL = 3;

    private final Gateway gateway;
    private final Keys keys;
    private final Duration ttl;
    private final SharedLease sharedLease;

    EtcdRegistrations(Gateway gateway, Keys keys, Duration ttl, SharedLease sharedLease) {
        this.gateway = gateway;
        this.keys = keys;
        this.ttl = ttl;
        this.sharedLease = sharedLease;
    }

    /** The current state of an instance's key. All fields are 0 or empty if the key does not exist. */
    private record KeyState(long revision, long lease, byte[] value) {
        private static final KeyState ABSENT = new KeyState(0, 0, new byte[0]);

        boolean isAbsent() {
            return revision == 0;
        }
    }

    Lease register(ServiceInstance instance) {
        String operation = "registering " + describeInstance(instance);
        GrantedLease lease = acquireLease(operation);
        updateKey(operation, instance, entry -> putOperation(instance, lease.id));
        Duration grantedTtl = Duration.ofSeconds(lease.ttlSeconds);
        return new Lease(grantedTtl, grantedTtl.dividedBy(HEARTBEATS_PER_TTL));
    }

    private record GrantedLease(long id, long ttlSeconds) {}

    /** Renews and returns the lease of this process. Requests a new lease if there is no valid lease. */
    private synchronized GrantedLease acquireLease(String operation) {
        long id = sharedLease.id();
        long ttlSeconds = id == 0 ? 0 : renewLease(operation, id);
        if (ttlSeconds < 1) {
            JsonNode response =
                    gateway.call(operation, "lease/grant", Json.newObject().put("TTL", Long.toString(ttl.toSeconds())));
            id = sharedLease.replace(id, Ranges.readLong(response, "ID"));
            ttlSeconds = Ranges.readLong(response, "TTL");
        }
        if (id == 0 || ttlSeconds < 1) {
            throw gateway.unreadable(operation, "the response contains no lease");
        }
        return new GrantedLease(id, ttlSeconds);
    }

    /**
     * Renews a lease and returns its TTL in seconds. Returns 0 for an expired lease, because etcd then sends a
     * successful response without a TTL.
     */
    private long renewLease(String operation, long lease) {
        JsonNode response =
                gateway.call(operation, "lease/keepalive", Json.newObject().put("ID", Long.toString(lease)));
        return Ranges.readLong(response.path("result"), "TTL");
    }

    /** Renews the lease of this process, and returns the instances whose keys are no longer attached to that lease. */
    @Override
    public Set<String> send(List<ServiceInstance> instances) {
        String operation = "renewing leases";
        long lease = sharedLease.id();
        Set<String> attachedKeys = new HashSet<>();
        if (renewLease(operation, lease) > 0) {
            ObjectNode query = Json.newObject().put("ID", Long.toString(lease)).put("keys", true);
            gateway.call(operation, "lease/timetolive", query)
                    .path("keys")
                    .forEach(key -> attachedKeys.add(key.stringValue("")));
        }
        return instances.stream()
                .filter(instance -> !attachedKeys.contains(keys.of(instance)))
                .map(JointHeartbeats::key)
                .collect(Collectors.toSet());
    }

    /**
     * Deletes the keys of the instances that the SDK abandoned at least one TTL ago. Keeps a key if the instance has
     * since been registered again, by this process or with another process's lease.
     */
    void deleteExpiredKeys() {
        for (ServiceInstance instance : sharedLease.findExpired(ttl)) {
            try {
                updateKey(
                        "removing " + describeInstance(instance),
                        instance,
                        currentEntry -> currentEntry.lease == sharedLease.id() && sharedLease.isAbandoned(instance)
                                ? deleteOperation(instance)
                                : null);
            } catch (RegistryException e) {
                if (e.kind().isTransient()) {
                    return; // The next heartbeat tries again.
                }
            }
            sharedLease.remove(instance);
        }
    }

    void renew(ServiceInstance instance) {
        String operation = "renewing " + describeInstance(instance);
        byte[] value = Entry.write(instance);
        KeyState entry = fetchRegistration(operation, instance);
        if (entry.lease == 0 || Entry.generation(entry.value) < instance.generation()) {
            throw gateway.failures().failed(Kind.NOT_FOUND, operation, "the instance is not registered");
        }
        if (renewLease(operation, entry.lease) < 1) {
            throw gateway.failures().failed(Kind.NOT_FOUND, operation, "the lease has expired");
        }
        if (!Arrays.equals(entry.value, value)) {
            updateKey(
                    operation,
                    instance,
                    currentEntry -> currentEntry.isAbsent() ? null : putOperation(instance, currentEntry.lease));
        }
    }

    void deregister(ServiceInstance instance) {
        updateKey(
                "deregistering " + describeInstance(instance),
                instance,
                entry -> entry.isAbsent() ? null : deleteOperation(instance));
    }

    private ObjectNode deleteOperation(ServiceInstance instance) {
        ObjectNode delete = Json.newObject();
        delete.putObject("request_delete_range").put("key", keys.of(instance));
        return delete;
    }

    /**
     * Reads the instance's key and applies a change with compare-and-swap, retrying on conflicts.
     *
     * @param change a function that returns the operation to apply, or null to leave the key unchanged
     */
    private void updateKey(
            String operation, ServiceInstance instance, Function<KeyState, @Nullable ObjectNode> change) {
        for (int attempt = 0; attempt < MAX_ATTEMPTS; attempt++) {
            KeyState entry = fetchRegistration(operation, instance);
            ObjectNode write = change.apply(entry);
            if (write == null || compareAndSwap(operation, instance, entry, write)) {
                return;
            }
        }
        throw gateway.failures()
                .failed(Kind.UNAVAILABLE, operation, "another process keeps changing the same instance");
    }

    /** Applies {@code write} only if the key has not changed since it was read. */
    private boolean compareAndSwap(String operation, ServiceInstance instance, KeyState entry, ObjectNode write) {
        ObjectNode transaction = Json.newObject();
        transaction
                .putArray("compare")
                .addObject()
                .put("key", keys.of(instance))
                .put("target", "MOD")
                .put("mod_revision", Long.toString(entry.revision));
        transaction.putArray("success").add(write);
        return gateway.call(operation, "kv/txn", transaction).path("succeeded").booleanValue(false);
    }

    private ObjectNode putOperation(ServiceInstance instance, long lease) {
        ObjectNode put = Json.newObject();
        put.putObject("request_put")
                .put("key", keys.of(instance))
                .put("value", Keys.encodeBase64(Entry.write(instance)))
                .put("lease", Long.toString(lease));
        return put;
    }

    /**
     * Reads the instance's key.
     *
     * @throws io.rollcall.registry.RegistryException of kind CONFLICT if a newer generation is registered
     */
    private KeyState fetchRegistration(String operation, ServiceInstance instance) {
        JsonNode response = gateway.call(operation, "kv/range", Json.newObject().put("key", keys.of(instance)));
        JsonNode entry = response.path("kvs").path(0);
        if (entry.isMissingNode()) {
            return KeyState.ABSENT;
        }
        byte[] value = Keys.decodeBase64(entry.path("value").stringValue(""));
        long generation = Entry.generation(value);
        if (generation > instance.generation()) {
            throw gateway.failures().superseded(operation, generation, instance.generation());
        }
        return new KeyState(Ranges.readLong(entry, "mod_revision"), Ranges.readLong(entry, "lease"), value);
    }
}
