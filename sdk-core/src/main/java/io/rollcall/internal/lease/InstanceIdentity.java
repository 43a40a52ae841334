package io.rollcall.internal.lease;

import io.rollcall.model.ServiceInstance;
import io.rollcall.registry.RegistryException;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * Decides when a registration changes the generation, id or host that Rollcall chose for it, and removes the entries
 * that remain under its former ids.
 *
 * <p><b>Concurrency.</b> Not threadsafe. Only the thread that holds the loop's claim to send uses it.
 */
final class InstanceIdentity {
    /** The number of renewals for which an address must be missing before it is replaced. */
    private static final int RENEWALS_WITHOUT_ADDRESS = 2;

    private static final int MAX_ID_LENGTH = 128;

    private final LeaseContext context;
    private final RegistrationLog log;
    private final Succession succession;
    private final boolean hasDefaultId;
    private final List<ServiceInstance> formerEntries = new ArrayList<>();
    /** Empty if the user chose the host, or if the host is not known yet. */
    private String detectedHost;

    private @Nullable Long missingSince;
    private boolean hasReplicaId;

    InstanceIdentity(CompletedInstance completed, LeaseContext context, RegistrationLog log) {
        this.context = context;
        this.log = log;
        this.succession = new Succession(
                completed.hasDefaultGeneration(),
                context.time(),
                context.runtime().randomness());
        this.hasDefaultId = completed.hasDefaultId();
        this.detectedHost = completed.hasDefaultHost() ? completed.instance().host() : "";
    }

    /** Returns the id that {@code instance} has by default at {@code host}. */
    static String defaultId(ServiceInstance instance, String host) {
        return ServiceInstance.named(instance.service())
                .host(host)
                .port(instance.port())
                .build()
                .id();
    }

    /** Returns the generation that replaces the older process that caused {@code conflict}, if there is one. */
    OptionalLong generationAfter(RegistryException conflict) {
        return succession.generationAfter(conflict);
    }

    /**
     * Returns the id to use after a newer process has taken the default id. Both processes run and have the same
     * address, so they are replicas behind a router. Returns null if the user chose the id, or if it is unique already.
     */
    @Nullable
    String replicaId(ServiceInstance instance) {
        if (!hasDefaultId || hasReplicaId) {
            return null;
        }
        hasReplicaId = true;
        String suffix =
                "-" + Long.toUnsignedString(context.runtime().randomness().bits(), Character.MAX_RADIX);
        String id = instance.id();
        return id.substring(Math.max(0, id.length() + suffix.length() - MAX_ID_LENGTH)) + suffix;
    }

    /**
     * Detects the host of an instance that has none yet.
     *
     * @throws IllegalStateException if there is none
     */
    String detectHost() {
        detectedHost = context.ownAddress().get();
        return detectedHost;
    }

    /**
     * Returns the host that replaces a detected address which this machine has lost, or null to keep the host.
     *
     * @param renewalNanos the shortest time between two renewals
     */
    @Nullable
    String newHost(ServiceInstance instance, long renewalNanos) {
        if (!instance.host().equals(detectedHost) || !context.ownAddress().isGone(detectedHost)) {
            missingSince = null;
            return null;
        }
        long now = context.time().nanoTime();
        long since = missingSince == null ? now : missingSince;
        missingSince = since;
        String host = now - since < RENEWALS_WITHOUT_ADDRESS * renewalNanos
                ? null
                : context.ownAddress().replacementFor(detectedHost);
        if (host != null) {
            detectedHost = host;
            missingSince = null;
            hasReplicaId = false;
        }
        return host;
    }

    /** Returns the id at a new host. A default id follows the address, so that clones of one machine differ. */
    String idAt(ServiceInstance instance, String host) {
        return hasDefaultId ? defaultId(instance, host) : instance.id();
    }

    /** Records that the registration now uses {@code after}. */
    void changed(ServiceInstance before, ServiceInstance after) {
        formerEntries.add(before);
        formerEntries.removeIf(former -> former.id().equals(after.id()));
    }

    /**
     * Removes the entries under former ids. A failed removal is retried with the next request, because some registries
     * keep an entry for as long as its process runs.
     */
    void removeFormerEntries() {
        formerEntries.removeIf(former -> {
            RegistryException failure = new LeaseRequest(LeaseRequest.Kind.DEREGISTER, former, false)
                    .sendTo(context.backend(), context.time().nanoTime(), log)
                    .failure();
            return failure == null || !failure.kind().isTransient();
        });
    }
}
