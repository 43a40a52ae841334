package io.rollcall.benchmarks.soak;

import io.rollcall.mock.MockRegistry;
import io.rollcall.model.ServiceInstance;
import io.rollcall.time.TimeSource;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Collectors;

/** Tracks which hosts are actually alive and healthy. This class is thread-safe. */
final class SoakFleet implements AutoCloseable {
    private final MockRegistry registry;
    private final Orders orders;
    private final TimeSource time;
    private final Map<String, Host> hosts = new ConcurrentHashMap<>();
    private final LongAdder closedIdleConnections = new LongAdder();
    /** The time at which each host's connections were broken, keyed by host address. */
    private final Map<String, Long> cutNanos = new ConcurrentHashMap<>();
    /** The time at which each host last closed idle connections. */
    private final Map<String, Long> idleClosedNanos = new ConcurrentHashMap<>();

    SoakFleet(MockRegistry registry, Orders orders, TimeSource time) {
        this.registry = registry;
        this.time = time;
        this.orders = orders;
    }

    void addHost(String name) {
        hosts.put(name, new Host(name, registry.uri(), keepAlive(name), orders));
    }

    /** Derives a keep-alive time from the host name, so that hosts have different keep-alive times. */
    private static Duration keepAlive(String name) {
        List<Duration> times = SoakConfig.KEEP_ALIVE_TIMES;
        return times.get(Math.floorMod(name.hashCode(), times.size()));
    }

    /** Closes the connections that have exceeded their host's keep-alive time. */
    void closeIdleConnections() {
        for (Host host : liveHosts()) {
            int closedCount = host.closeIdleConnections();
            closedIdleConnections.add(closedCount);
            if (closedCount > 0) {
                idleClosedNanos.put(host.authority(), time.nanoTime());
            }
        }
    }

    /** Returns the number of idle connections that hosts have closed. */
    long closedIdleConnections() {
        return closedIdleConnections.sum();
    }

    Host host(String name) {
        Host host = hosts.get(name);
        if (host == null) {
            throw new IllegalStateException(name + ": the host is not running");
        }
        return host;
    }

    /** Removes a host from the live hosts and returns it. The caller must close the host. */
    Host removeHost(String name) {
        Host host = host(name);
        hosts.remove(name);
        return host;
    }

    /** Stops a host without deregistering it. */
    void crash(Host host) {
        cutNanos.put(host.authority(), time.nanoTime());
        host.crash();
    }

    /** Makes the host's connections from callers half-open. */
    void stallConnections(Host host) {
        cutNanos.put(host.authority(), time.nanoTime());
        host.stallCallerConnections();
    }

    /**
     * Releases the half-open connections that the callers must have given up long ago. A proxy does not notice that a
     * stalled connection was closed, so its buffers would look like a leak.
     */
    void releaseHalfOpenConnections() {
        Duration maxAge = SoakConfig.HALF_OPEN_LIFETIME.multipliedBy(2);
        for (Host host : liveHosts()) {
            if (!isRecent(cutNanos, host.authority(), maxAge) && cutNanos.remove(host.authority()) != null) {
                host.resumeCallerConnections();
            }
        }
    }

    /**
     * Returns whether the connection to {@code authority} may have broken while {@code order} was in flight. There are
     * two possible causes. An injected fault may have broken the connection, or the host may have closed the idle
     * connection just before the order arrived.
     */
    boolean wasCut(String order, String authority) {
        return isRecent(cutNanos, authority, SoakConfig.HALF_OPEN_LIFETIME)
                || (isRecent(idleClosedNanos, authority, SoakConfig.IDLE_CLOSE_RACE_WINDOW)
                        && !orders.isProcessed(order));
    }

    private boolean isRecent(Map<String, Long> timesByAuthority, String authority, Duration maxAge) {
        Long nanos = timesByAuthority.get(authority);
        return nanos != null && time.nanoTime() - nanos < maxAge.toNanos();
    }

    Collection<Host> liveHosts() {
        return List.copyOf(hosts.values());
    }

    /** Returns whether a call to {@code instance} would succeed. */
    boolean isHealthy(ServiceInstance instance) {
        return liveHosts().stream()
                .filter(Host::isHealthy)
                .anyMatch(host -> host.instances().stream()
                        .anyMatch(hostInstance -> hostInstance.authority().equals(instance.authority())));
    }

    /** Returns the instances of {@code service} that the registry and all callers should have. */
    TreeSet<String> expectedInstances(String service) {
        return describeInstances(liveHosts().stream()
                .flatMap(host -> host.instances().stream())
                .filter(instance -> instance.service().equals(service))
                .toList());
    }

    /** Returns the instances of {@code service} that the registry lists. */
    Set<String> registeredInstances(String service) {
        return registry.instances(service).stream()
                .map(instance ->
                        describeInstance(instance.id(), instance.ip() + ":" + instance.port(), instance.metadata()))
                .collect(Collectors.toCollection(TreeSet::new));
    }

    static TreeSet<String> describeInstances(List<ServiceInstance> instances) {
        return instances.stream()
                .map(instance -> describeInstance(instance.id(), instance.authority(), instance.metadata()))
                .collect(Collectors.toCollection(TreeSet::new));
    }

    private static String describeInstance(String id, String authority, Map<String, String> metadata) {
        return id + " " + authority + " " + metadata.getOrDefault("change", "");
    }

    @Override
    public void close() {
        liveHosts().parallelStream().forEach(Host::close);
    }
}
