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
    private final long[] sent;
    /**
     * For each service, whether the next event may contain only the changes instead of a full snapshot. An element is
     * true if the subscriber accepts such events and has already received a snapshot of the service.
     */
    private final boolean[] mayFollow;

    private final boolean withChanges;
    /** The previous position, which {@link #repeat} restores. */
    private Sent before = new Sent(0, 0, false);

    private Due[] due = {};
    private int next;
    private boolean hasBegun;

    /**
     * Creates a cursor.
     *
     * @param services the subscribed services
     * @param since the last revision that the subscriber received, or -1 for none
     * @param withChanges whether the subscriber accepts incremental changes instead of snapshots
     */
    EventCursor(InstanceQueries store, List<String> services, long since, boolean withChanges) {
        this.store = store;
        this.services = services;
        this.sent = new long[services.size()];
        Arrays.fill(sent, since);
        this.mayFollow = new boolean[services.size()];
        this.withChanges = withChanges;
    }

    private record Sent(int service, long revision, boolean mayFollow) {}

    /**
     * Returns the next state to send, or null if the subscriber is up to date.
     *
     * @param isFrozen whether push events are suspended, in which case only the initial snapshots are sent
     */
    @Nullable
    ServiceState next(boolean isFrozen) {
        do {
            while (next < due.length) {
                Due candidate = due[next++];
                int service = candidate.service;
                ServiceState state = state(service);
                if (state.revision() == candidate.revision) {
                    before = new Sent(service, sent[service], mayFollow[service]);
                    sent[service] = candidate.revision;
                    mayFollow[service] = withChanges;
                    return state;
                }
            }
            if (isFrozen && hasBegun) {
                return null;
            }
            startPass();
        } while (due.length > 0);
        return null;
    }

    private ServiceState state(int service) {
        String name = services.get(service);
        ServiceChanges changes = mayFollow[service] ? store.changes(name, sent[service]) : null;
        return changes == null ? store.snapshot(name) : changes;
    }

    /** Moves the cursor back because the last event could not be sent. */
    void repeat() {
        sent[before.service] = before.revision;
        mayFollow[before.service] = before.mayFollow;
        due = new Due[0];
        next = 0;
    }

    private void startPass() {
        hasBegun = true;
        long watermark = store.revision();
        Due[] found = new Due[services.size()];
        int count = 0;
        for (int service = 0; service < found.length; service++) {
            long revision = store.revision(services.get(service));
            if (revision > sent[service] && revision <= watermark) {
                found[count++] = new Due(service, revision);
            }
        }
        due = Arrays.copyOf(found, count);
        Arrays.sort(due);
        next = 0;
    }

    private record Due(int service, long revision) implements Comparable<Due> {
        @Override
        public int compareTo(Due other) {
            return Long.compare(revision, other.revision);
        }
    }
}
