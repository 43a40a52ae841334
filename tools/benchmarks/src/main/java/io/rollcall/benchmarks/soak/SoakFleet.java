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

/** The ground truth: which hosts are alive, and which are healthy. Threadsafe. */
final class SoakFleet implements AutoCloseable {
    private final MockRegistry registry;
    private final Orders orders;
    private final TimeSource time;
    private final Map<String, Host> hosts = new ConcurrentHashMap<>();
    private final LongAdder idleClosed = new LongAdder();
    /** When the connections of hosts were cut, by the hosts' addresses. */
    private final Map<String, Long> cutNanos = new ConcurrentHashMap<>();
    /** When they closed idle ones last. */
    private final Map<String, Long> idleClosedNanos = new ConcurrentHashMap<>();

    SoakFleet(MockRegistry registry, Orders orders, TimeSource time) {
        this.registry = registry;
        this.time = time;
        this.orders = orders;
    }

    void join(String name) {
        hosts.put(name, new Host(name, registry.uri(), keepAlive(name), orders));
    }

    /** Servers differ in how long they keep idle connections: each of these by its name. */
    private static Duration keepAlive(String name) {
        List<Duration> kept = SoakConfig.KEEP_ALIVE;
        return kept.get(Math.floorMod(name.hashCode(), kept.size()));
    }

    /** Closes connections of callers that were idle for too long. */
    void closeIdle() {
        for (Host host : living()) {
            int closed = host.closeIdle();
            idleClosed.add(closed);
            if (closed > 0) {
                idleClosedNanos.put(host.authority(), time.nanoTime());
            }
        }
    }

    /** How many connections were closed for that so far. */
    long idleClosed() {
        return idleClosed.sum();
    }

    Host host(String name) {
        Host host = hosts.get(name);
        if (host == null) {
            throw new IllegalStateException(name + ": does not live");
        }
        return host;
    }

    /** Removes it from the live hosts; the caller closes it. */
    Host leave(String name) {
        Host host = host(name);
        hosts.remove(name);
        return host;
    }

    /** The host ends without a word. */
    void crash(Host host) {
        cutNanos.put(host.authority(), time.nanoTime());
        host.crash();
    }

    /** The host's connections to callers carry nothing more, and nobody closes them. */
    void strand(Host host) {
        cutNanos.put(host.authority(), time.nanoTime());
        host.strandsCallers();
    }

    /**
     * Whether the connection of {@code order} may have ended under it, at the host with {@code authority}: it was
     * cut, or closed as idle just then. In the latter case the host has read nothing of the order.
     */
    boolean wasCut(String order, String authority) {
        return isRecent(cutNanos, authority, SoakConfig.CUT)
                || (isRecent(idleClosedNanos, authority, SoakConfig.CROSSING) && !orders.isProcessed(order));
    }

    private boolean isRecent(Map<String, Long> byAuthority, String authority, Duration bound) {
        Long nanos = byAuthority.get(authority);
        return nanos != null && time.nanoTime() - nanos < bound.toNanos();
    }

    Collection<Host> living() {
        return List.copyOf(hosts.values());
    }

    /** Whether a call to {@code instance} would succeed. */
    boolean isHealthy(ServiceInstance instance) {
        return living().stream()
                .filter(Host::isHealthy)
                .anyMatch(host -> host.instances().stream()
                        .anyMatch(own -> own.authority().equals(instance.authority())));
    }

    /** The instances of {@code service} that everyone should see. */
    TreeSet<String> expected(String service) {
        return seen(living().stream()
                .flatMap(host -> host.instances().stream())
                .filter(instance -> instance.service().equals(service))
                .toList());
    }

    /** What the registry has of {@code service}. */
    Set<String> registered(String service) {
        return registry.instances(service).stream()
                .map(instance -> line(instance.id(), instance.ip() + ":" + instance.port(), instance.metadata()))
                .collect(Collectors.toCollection(TreeSet::new));
    }

    static TreeSet<String> seen(List<ServiceInstance> instances) {
        return instances.stream()
                .map(instance -> line(instance.id(), instance.authority(), instance.metadata()))
                .collect(Collectors.toCollection(TreeSet::new));
    }

    private static String line(String id, String authority, Map<String, String> metadata) {
        return id + " " + authority + " " + metadata.getOrDefault("change", "");
    }

    @Override
    public void close() {
        living().parallelStream().forEach(Host::close);
    }
}
