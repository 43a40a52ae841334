package io.rollcall.mock.internal.routes;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.rollcall.mock.internal.journal.RequestJournal;
import io.rollcall.mock.internal.store.ActivityLog;
import io.rollcall.mock.internal.store.DrainedInstances;
import io.rollcall.mock.internal.store.LeaseInfo;
import io.rollcall.mock.request.RecordedRequest;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.util.RawValue;

/**
 * A snapshot of the data that the web UI displays.
 *
 * @param registry the state that all browser tabs share
 * @param services the number of services that have instances
 * @param instances the total number of instances
 * @param found the number of services that match the search
 * @param names the services to display, in order
 * @param lists the instance lists that the browser has not received yet
 * @param leases the leases, keyed by service name
 */
record PageState(
        @JsonUnwrapped Registry registry,
        int services,
        int instances,
        int found,
        List<String> names,
        List<InstanceList> lists,
        Map<String, List<LeaseInfo>> leases) {

    /**
     * The state that all browser tabs share, regardless of their search string and page number.
     *
     * @param controls whether the web UI may modify the registry; if false, the faults and requests are empty
     */
    record Registry(
            String incarnation,
            long ttlMillis,
            long heartbeatMillis,
            boolean controls,
            long preservedServices,
            ActivityLog.Start start,
            List<ActivityLog.Event> events,
            Set<DrainedInstances.Instance> drained,
            List<ListedFault> faults,
            List<Request> requests) {}

    /**
     * The instances of one service.
     *
     * @param matchingIds the instances that match the search, or null without a search
     */
    record InstanceList(RawValue snapshot, @Nullable List<String> matchingIds, List<String> idsWithoutLease) {}

    /** An active fault, as listed in the web UI. */
    record ListedFault(int id, String description, int hits) {}

    record Request(
            long number,
            long time,
            String operation,
            List<String> services,
            String instance,
            String client,
            int status,
            double millis,
            String fault) {
        private static final int MAX_NAMES = 3;

        static Request of(RequestJournal.ListedRequest listed) {
            RecordedRequest recorded = listed.request();
            return new Request(
                    listed.number(),
                    recorded.receivedAt().toEpochMilli(),
                    recorded.request().operation().name().toLowerCase(Locale.ROOT),
                    recorded.request().services().stream().limit(MAX_NAMES).toList(),
                    recorded.request().instanceIds().stream().limit(MAX_NAMES).collect(Collectors.joining(", ")),
                    recorded.request().client(),
                    recorded.status(),
                    Math.round(recorded.duration().toNanos() / 1e3) / 1e3,
                    recorded.fault());
        }
    }
}
