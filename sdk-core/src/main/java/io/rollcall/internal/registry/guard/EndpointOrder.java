package io.rollcall.internal.registry.guard;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.rollcall.registry.RegistryBackend;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The order in which the endpoints of a registry are tried. Reads and new watches start with the endpoint whose watch
 * connected last. They do not return to an endpoint that has recovered, because that node may still lack its peers'
 * data, and its lists would contradict the watch.
 *
 * <p><b>Concurrency.</b> This class is thread-safe. No listener is called while the monitor is held.
 */
final class EndpointOrder {
    @GuardedBy("this")
    private List<GuardedEndpoint> writeOrder;

    @GuardedBy("this")
    private List<GuardedEndpoint> readOrder;
    /** The watch that was opened last, or null if that watch must not attract the reads. */
    @GuardedBy("this")
    private @Nullable WatchedEndpoint newestWatch;

    /** The endpoints that have rejected all services since a watch last delivered a list. */
    @GuardedBy("this")
    private final Set<GuardedEndpoint> rejectingEndpoints = new HashSet<>();

    EndpointOrder(List<GuardedEndpoint> endpoints) {
        this.writeOrder = endpoints;
        this.readOrder = endpoints;
    }

    synchronized List<GuardedEndpoint> forWrites() {
        return writeOrder;
    }

    synchronized List<GuardedEndpoint> forReads() {
        return readOrder;
    }

    /** Returns the order for a new watch. A rejection opens no breaker, so this order skips a rejecting endpoint. */
    synchronized List<GuardedEndpoint> forWatch() {
        List<GuardedEndpoint> endpoints = new ArrayList<>(readOrder);
        if (newestWatch != null && newestWatch.wasRejected()) {
            Collections.rotate(endpoints, -(endpoints.indexOf(newestWatch.endpoint()) + 1));
        }
        return endpoints;
    }

    synchronized void onWatchOpening(WatchedEndpoint watch) {
        newestWatch = watch;
    }

    synchronized void onWatchConnection(WatchedEndpoint watch) {
        if (watch == newestWatch) {
            readOrder = Stream.concat(Stream.of(watch.endpoint()), writeOrder.stream())
                    .distinct()
                    .toList();
        }
    }

    synchronized void onWatchAcceptance() {
        rejectingEndpoints.clear();
    }

    /** Returns false once all endpoints have rejected a watch, so that a wrong password causes no endless rotation. */
    synchronized boolean recordRejectionAndCheckAlternative(GuardedEndpoint endpoint) {
        rejectingEndpoints.add(endpoint);
        return rejectingEndpoints.size() < readOrder.size();
    }

    /** Tries {@code node} last from now on, and moves the watch away from it. */
    void demoteNode(RegistryBackend node) {
        Comparator<GuardedEndpoint> nodeLast =
                Comparator.comparing(endpoint -> endpoint.backend().equals(node));
        WatchedEndpoint watch;
        synchronized (this) {
            writeOrder = writeOrder.stream().sorted(nodeLast).toList();
            readOrder = readOrder.stream().sorted(nodeLast).toList();
            watch = newestWatch;
            if (watch == null || !watch.endpoint().backend().equals(node)) {
                return;
            }
            newestWatch = null;
        }
        watch.onAddressChange();
    }
}
