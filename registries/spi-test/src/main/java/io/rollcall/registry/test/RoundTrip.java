package io.rollcall.registry.test;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.model.InstanceStatus;
import io.rollcall.model.ServiceInstance;
import io.rollcall.registry.Capability;
import io.rollcall.registry.RegistryBackend;
import io.rollcall.registry.RegistryException;
import io.rollcall.registry.RegistryException.Kind;
import io.rollcall.registry.ServiceView;
import io.rollcall.time.TimeSource;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/**
 * Registers, updates, drains and deregisters random instances, and checks the registry's lists after each step. Each
 * step changes all instances before it waits, because some registries show a change only after a second. This class is
 * not thread-safe.
 */
final class RoundTrip {
    private static final TimeSource TIME = TimeSource.system();

    private final RegistryBackendContract contract;
    private final RegistryBackend backend;
    private final long seed;
    private final SampleInstances samples;
    private final Set<String> services = new LinkedHashSet<>();
    /** The last accepted write of each instance, by service and id. */
    private final Map<String, ServiceInstance> writtenInstances = new LinkedHashMap<>();
    /** The last view for each spelling of a service name. */
    private final Map<String, ServiceView> knownViews = new HashMap<>();
    /** The time of each instance's last registration or heartbeat, by service and id. */
    private final Map<String, Long> writeNanos = new HashMap<>();

    private Duration heartbeatInterval = Duration.ZERO;

    RoundTrip(RegistryBackendContract contract, long seed) {
        this.contract = contract;
        this.backend = contract.backend();
        this.seed = seed;
        this.samples = new SampleInstances(seed);
    }

    void run() {
        List<ServiceInstance> instances =
                samples.drawInstances().stream().filter(contract::canStore).toList();
        assertThat(instances).as("the instances that the registry can store").isNotEmpty();
        if (backend.capabilities().contains(Capability.REGISTRATION)) {
            registerTogether(instances);
        } else {
            instances.forEach(this::addAlone);
        }
    }

    private void registerTogether(List<ServiceInstance> instances) {
        instances.forEach(this::registerUnlessRejected);
        assertThat(writtenInstances.size())
                .as("the number of accepted instances, with seed %d", seed)
                .isGreaterThan(instances.size() / 2);
        awaitLists("registering");

        List.copyOf(writtenInstances.values())
                .forEach(instance -> registerUnlessRejected(samples.drawMetadata(instance)));
        awaitLists("updating");

        // The last steps change one instance of each service at a time, so they show if its sibling changes too.
        for (int round = 0; round < 2; round++) {
            List<ServiceInstance> leavingInstances = services.stream()
                    .flatMap(service -> instancesOf(service).stream().limit(1))
                    .toList();
            if (round == 0 && backend.capabilities().contains(Capability.STATUS)) {
                leavingInstances.forEach(instance -> renew(
                        instance.toBuilder().status(InstanceStatus.DRAINING).build()));
                awaitLists("draining");
            }
            for (ServiceInstance instance : leavingInstances) {
                backend.deregister(instance);
                writtenInstances.remove(keyOf(instance));
            }
            awaitLists("deregistering");
        }
    }

    /** Tests one instance at a time, because {@code add} may replace all that a read-only registry holds. */
    private void addAlone(ServiceInstance instance) {
        services.clear();
        services.add(instance.service());
        for (ServiceInstance version : List.of(instance, samples.drawMetadata(instance))) {
            contract.add(version);
            writtenInstances.put(keyOf(instance), version);
            awaitLists("adding");
        }
        contract.remove(instance);
        writtenInstances.clear();
        awaitLists("removing");
    }

    /** Registers an instance. A rejected registration must leave the registry unchanged. */
    private void registerUnlessRejected(ServiceInstance instance) {
        services.add(instance.service());
        try {
            heartbeatInterval = backend.register(instance).heartbeat();
            recordWrite(instance);
        } catch (RegistryException e) {
            if (e.kind() != Kind.INVALID) {
                throw new AssertionError(
                        "Registering " + instance + " failed as " + e.kind() + " instead of INVALID, with seed " + seed,
                        e);
            }
            assertThat(e).as("the rejection of %s", instance).hasMessageContaining(instance.service());
        }
    }

    private void renew(ServiceInstance instance) {
        RegistryBackendContract.renewOrRegister(backend, instance);
        recordWrite(instance);
    }

    private void recordWrite(ServiceInstance instance) {
        writtenInstances.put(keyOf(instance), instance);
        writeNanos.put(keyOf(instance), TIME.nanoTime());
    }

    private void awaitLists(String step) {
        for (String service : services) {
            contract.await().untilAsserted(() -> {
                sendDueHeartbeats(service);
                assertListed(step, service, service);
                if (backend.ignoresCase()) {
                    assertListed(step, service, otherSpelling(service));
                }
            });
        }
    }

    private static String otherSpelling(String service) {
        String lowerCaseName = service.toLowerCase(Locale.ROOT);
        return lowerCaseName.equals(service) ? service.toUpperCase(Locale.ROOT) : lowerCaseName;
    }

    /** Keeps short leases alive on a slow machine. */
    private void sendDueHeartbeats(String service) {
        for (ServiceInstance instance : instancesOf(service)) {
            Long lastWriteNanos = writeNanos.get(keyOf(instance));
            if (lastWriteNanos != null && TIME.nanoTime() - lastWriteNanos >= heartbeatInterval.toNanos()) {
                renew(instance);
            }
        }
    }

    /** Passes the last view to the backend, as the SDK does, so that a change that the backend overlooks is missing. */
    private void assertListed(String step, String service, String spelling) {
        backend.fetch(spelling, knownViews.get(spelling)).ifPresent(view -> knownViews.put(spelling, view));
        ServiceView view = knownViews.get(spelling);
        if (view == null) {
            throw new AssertionError("The first lookup of " + spelling + " has no result");
        }
        List<String> expectedInstances = instancesOf(service).stream()
                .map(instance -> describe(contract.retainStoredFields(rename(instance, spelling))))
                .toList();
        assertThat(view.invalidEntries())
                .as("the invalid entries of %s after %s, with seed %d", spelling, step, seed)
                .isEmpty();
        assertThat(view.instances().stream().map(RoundTrip::describe))
                .as("the instances of %s after %s, with seed %d", spelling, step, seed)
                .containsExactlyInAnyOrderElementsOf(expectedInstances);
    }

    private List<ServiceInstance> instancesOf(String service) {
        return writtenInstances.values().stream()
                .filter(instance -> instance.service().equals(service))
                .toList();
    }

    private static String keyOf(ServiceInstance instance) {
        return instance.service() + "/" + instance.id();
    }

    /** Returns {@code instance} as a lookup of {@code service} lists it. */
    static ServiceInstance rename(ServiceInstance instance, String service) {
        return ServiceInstance.named(service)
                .id(instance.id())
                .host(instance.host())
                .port(instance.port())
                .secure(instance.secure())
                .status(instance.status())
                .generation(instance.generation())
                .registeredAt(instance.registeredAt())
                .metadata(instance.metadata())
                .build();
    }

    /** Returns all fields, because {@link ServiceInstance#toString()} omits some of them. */
    private static String describe(ServiceInstance instance) {
        return instance + " secure=" + instance.secure() + " generation=" + instance.generation() + " registeredAt="
                + instance.registeredAt();
    }
}
