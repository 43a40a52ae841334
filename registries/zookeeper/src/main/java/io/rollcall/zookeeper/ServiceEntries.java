package io.rollcall.zookeeper;

import io.rollcall.model.ServiceInstance;
import io.rollcall.registry.ServiceView;
import io.rollcall.registry.internal.view.InferredDepartures;
import io.rollcall.registry.support.RefusedEntries;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The entries of one service, and the views of them. An entry is parsed once, however often others of its service
 * change. Not threadsafe.
 */
final class ServiceEntries {
    private final String service;
    private final RefusedEntries refusedEntries;
    private final InferredDepartures departures;
    /** By the names of their nodes. */
    private final Map<String, Entry> entries = new TreeMap<>();

    private String incarnation = "";
    private boolean listed;
    private boolean news;
    private @Nullable ServiceView view;

    /**
     * One entry.
     *
     * @param bytes how many its node has
     * @param zxid the transaction that wrote its node last
     * @param instance throws the reason if the entry is invalid
     */
    record Entry(int bytes, long zxid, Supplier<ServiceInstance> instance) {}

    /** @param known the last view of the service, or null */
    ServiceEntries(
            String service, RefusedEntries refusedEntries, InferredDepartures departures, @Nullable ServiceView known) {
        this.service = service;
        this.refusedEntries = refusedEntries;
        this.departures = departures;
        this.view = known;
    }

    String service() {
        return service;
    }

    Map<String, Entry> entries() {
        return entries;
    }

    /** Whether the latest view says something else than the one before. */
    boolean isNews() {
        return news;
    }

    /** Whether all entries are known, so that changes can be applied. */
    boolean isListed() {
        return listed;
    }

    /** The service may not be read: what is known of it is out of date. */
    void refused() {
        listed = false;
    }

    /** Replaces all entries. Returns the new view. */
    ServiceView replace(String incarnation, long revision, List<Node> all) {
        this.incarnation = incarnation;
        listed = true;
        entries.clear();
        return apply(revision, all);
    }

    /** Applies nodes that were made, changed or removed. Returns the new view. */
    ServiceView apply(long revision, List<Node> nodes) {
        for (Node node : nodes) {
            Entry known = entries.get(node.id());
            if (node.isMissing()) {
                entries.remove(node.id());
            } else if (known == null || known.zxid() != node.zxid()) {
                entries.put(node.id(), new Entry(node.data().length, node.zxid(), instance(node)));
            }
        }
        ServiceView next = view(revision);
        news = next.isNewsAfter(view);
        view = next;
        return next;
    }

    private Supplier<ServiceInstance> instance(Node node) {
        try {
            if (node.isHidden()) {
                throw new IllegalArgumentException("acl: it may not be read (expected: the right to read it)");
            }
            ServiceInstance instance = ZookeeperEntry.read(service, node.id(), node.data());
            return () -> instance;
        } catch (RuntimeException e) {
            return () -> {
                throw e;
            };
        }
    }

    private ServiceView view(long revision) {
        RefusedEntries.Entries<ServiceInstance> read = refusedEntries.read(
                service,
                entries.entrySet(),
                entry -> entry.getValue().instance().get(),
                Map.Entry::getKey);
        ServiceView next = ServiceView.builder(service)
                .incarnation(incarnation)
                .revision(revision)
                .instances(read.legal())
                .refused(read.refused())
                .build();
        return departures.complete(next, view);
    }
}
