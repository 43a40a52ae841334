package io.rollcall.zookeeper;

import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * The pending changes of a watch. Several changes to the same node are coalesced into one read.
 *
 * <p><b>Concurrency.</b> This class is thread-safe. All state is guarded by this object's monitor.
 */
final class ZookeeperChanges {
    private final Map<String, Set<String>> nodes = new HashMap<>();
    private boolean needsFullList = true;
    private boolean ended;

    /**
     * The changes since the last call to {@code take}.
     *
     * @param nodes the names of the changed nodes, by service
     * @param needsFullList whether all services must be listed, which is always true for the first batch
     * @param ended whether the watch has ended
     */
    record Batch(Map<String, Set<String>> nodes, boolean needsFullList, boolean ended) {
        boolean isEmpty() {
            return nodes.isEmpty() && !needsFullList && !ended;
        }
    }

    synchronized void addNode(String service, String id) {
        nodes.computeIfAbsent(service, name -> new HashSet<>()).add(id);
        notifyAll();
    }

    synchronized void requestFullList() {
        needsFullList = true;
        notifyAll();
    }

    synchronized void end() {
        ended = true;
        notifyAll();
    }

    /**
     * Waits for a change, and then removes and returns all pending changes. Returns an empty batch if nothing changes
     * within {@code idleTimeout}.
     */
    synchronized Batch take(Duration idleTimeout) {
        try {
            if (nodes.isEmpty() && !needsFullList && !ended) {
                TimeUnit.NANOSECONDS.timedWait(this, idleTimeout.toNanos());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            ended = true;
        }
        Batch batch = new Batch(Map.copyOf(nodes), needsFullList, ended);
        nodes.clear();
        needsFullList = false;
        return batch;
    }
}
