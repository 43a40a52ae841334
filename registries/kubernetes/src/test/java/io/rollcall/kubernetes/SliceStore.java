package io.rollcall.kubernetes;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.ObjectNode;

/** Stores the slices and their change history for the stub API server. */
final class SliceStore {
    private final Map<String, ObjectNode> slices = new TreeMap<>();
    private final List<Change> history = new ArrayList<>();
    private long version = 1_000;
    private long compactedVersion;

    /** A change of one slice. A null value means that the slice does not exist. */
    record Change(
            long version,
            @Nullable ObjectNode before,
            @Nullable ObjectNode after) {

        /** Returns the event type for a watch with {@code selector}, or null if that watch does not see this change. */
        @Nullable
        String type(Predicate<ObjectNode> selector) {
            boolean matchedBefore = before != null && selector.test(before);
            boolean matchesNow = after != null && selector.test(after);
            return matchesNow ? matchedBefore ? "MODIFIED" : "ADDED" : matchedBefore ? "DELETED" : null;
        }
    }

    /** A consistent snapshot of the slices. */
    record Snapshot(long version, List<ObjectNode> slices) {}

    synchronized void put(ObjectNode slice) {
        ObjectNode metadata = (ObjectNode) slice.path("metadata");
        metadata.put("resourceVersion", Long.toString(++version));
        recordChange(slices.put(metadata.path("name").asString(), slice), slice);
    }

    synchronized void delete(String name) {
        ObjectNode removedSlice = slices.remove(name);
        if (removedSlice != null) {
            version++;
            recordChange(removedSlice, null);
        }
    }

    private void recordChange(@Nullable ObjectNode before, @Nullable ObjectNode after) {
        history.add(new Change(version, before, after));
        notifyAll();
    }

    /** Simulates a change of another resource, which advances the cluster-wide version. */
    synchronized void advanceVersion() {
        version++;
    }

    /** Discards the change history, as an API server does after a few minutes. */
    synchronized void compact() {
        history.clear();
        compactedVersion = version;
    }

    synchronized boolean hasHistorySince(long startVersion) {
        return startVersion >= compactedVersion;
    }

    synchronized void clear() {
        List.copyOf(slices.keySet()).forEach(this::delete);
    }

    synchronized Snapshot list(Predicate<ObjectNode> selector) {
        return new Snapshot(version, slices.values().stream().filter(selector).toList());
    }

    synchronized long version() {
        return version;
    }

    /** Waits up to {@code millis} for changes after the version {@code startVersion}. */
    synchronized List<Change> awaitAfter(long startVersion, long millis) throws InterruptedException {
        if (history.isEmpty() || history.get(history.size() - 1).version <= startVersion) {
            wait(Math.max(1, millis));
        }
        return after(startVersion);
    }

    synchronized List<Change> after(long startVersion) {
        return history.stream().filter(change -> change.version > startVersion).toList();
    }
}
