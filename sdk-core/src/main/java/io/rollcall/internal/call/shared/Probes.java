package io.rollcall.internal.call.shared;

import io.rollcall.internal.address.AllowedNetworks;
import io.rollcall.model.ServiceInstance;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Provides the probes that test whether an unreachable instance accepts connections again. A probe copies the
 * connection settings of the last client that failed to connect to the service. For example, the host of the instance
 * may be known only to that client's custom DNS resolver. This class is thread-safe.
 */
public final class Probes {
    private final AllowedNetworks networks;
    private final Map<String, Probe> probeByService = new ConcurrentHashMap<>();

    public Probes(AllowedNetworks networks) {
        this.networks = networks;
    }

    /** Stores the probe settings of a client whose connection to an instance of {@code service} failed. */
    public void rememberProbe(String service, Probe probe) {
        probeByService.put(service, probe);
    }

    public void evict(String service) {
        probeByService.remove(service);
    }

    /** Returns the probe for an unreachable instance. */
    public Probe forInstance(ServiceInstance instance) {
        Probe lastProbe = probeByService.get(instance.service());
        return lastProbe == null ? Probe.of(instance, networks) : lastProbe.withInstance(instance);
    }
}
