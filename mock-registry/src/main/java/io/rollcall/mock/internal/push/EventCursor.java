package io.rollcall.mock.internal.push;

import io.rollcall.mock.internal.store.InstanceQueries;
import io.rollcall.mock.internal.store.ServiceChanges;
import io.rollcall.mock.internal.store.ServiceState;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Selects the next event for a subscriber. An event is either a full snapshot or an incremental change. Events have
 * increasing revisions, so a subscriber can resume from its last revision without missing changes.
 *
 * <p>The cursor repeatedly scans the subscribed services. At the start of a scan, the cursor reads the registry's
 * current revision, and then the revision of each service. The cursor returns the changed services in the order of
 * their revisions. If a service changes after the scan has started, that service has to wait for the next scan. Between
 * events, the cursor stores only revision numbers.
 *
 * <p>Not thread-safe.
 */
final class EventCursor {
    private final InstanceQueries store;
    private final List<String> services;
    private final long[] sentRevisions;
    /**
     * For each service, whether the next event may contain only the changes instead of a full snapshot. An element is
     * true if the subscriber accepts such events and has already received a snapshot of the service.
     */
    private final boolean[] canSendChanges;

    private final boolean withChanges;
    /** The previous position, which {@link #rewind} restores. */
    private Position previousPosition = new Position(0, 0, false);

    private PendingEvent[] pendingEvents = {};
    private int nextIndex;
    private boolean hasStarted;

    /**
     * Creates a cursor.
     *
     * @param services the subscribed services
     * @param lastRevision the last revision that the subscriber received, or -1 for none
     * @param withChanges whether the subscriber accepts incremental changes instead of snapshots
     */
    EventCursor(InstanceQueries store, List<String> services, long lastRevision, boolean withChanges) {
        this.store = store;
        this.services = services;
        this.sentRevisions = new long[services.size()];
        Arrays.fill(sentRevisions, lastRevision);
        this.canSendChanges = new boolean[services.size()];
        this.withChanges = withChanges;
    }

    private record Position(int service, long revision, boolean canSendChanges) {}

    /**
     * Returns the next state to send, or null if the subscriber is up to date.
     *
     * @param isFrozen whether push events are suspended, in which case only the initial snapshots are sent
     */
    @Nullable
    ServiceState next(boolean isFrozen) {
        do {
            while (nextIndex < pendingEvents.length) {
                PendingEvent candidate = pendingEvents[nextIndex++];
                int service = candidate.service;
                ServiceState state = state(service);
                if (state.revision() == candidate.revision) {
                    previousPosition = new Position(service, sentRevisions[service], canSendChanges[service]);
                    sentRevisions[service] = candidate.revision;
                    canSendChanges[service] = withChanges;
                    return state;
                }
            }
            if (isFrozen && hasStarted) {
                return null;
            }
            startScan();
        } while (pendingEvents.length > 0);
        return null;
    }

    private ServiceState state(int service) {
        String name = services.get(service);
        ServiceChanges changes = canSendChanges[service] ? store.changes(name, sentRevisions[service]) : null;
        return changes == null ? store.snapshot(name) : changes;
    }

    /** Moves the cursor back because the last event could not be sent. */
    void rewind() {
        sentRevisions[previousPosition.service] = previousPosition.revision;
        canSendChanges[previousPosition.service] = previousPosition.canSendChanges;
        pendingEvents = new PendingEvent[0];
        nextIndex = 0;
    }

    private void startScan() {
        hasStarted = true;
        long watermark = store.revision();
        PendingEvent[] events = new PendingEvent[services.size()];
        int count = 0;
        for (int service = 0; service < events.length; service++) {
            long revision = store.revision(services.get(service));
            if (revision > sentRevisions[service] && revision <= watermark) {
                events[count++] = new PendingEvent(service, revision);
            }
        }
        pendingEvents = Arrays.copyOf(events, count);
        Arrays.sort(pendingEvents);
        nextIndex = 0;
    }

    private record PendingEvent(int service, long revision) implements Comparable<PendingEvent> {
        @Override
        public int compareTo(PendingEvent other) {
            return Long.compare(revision, other.revision);
        }
    }
}
