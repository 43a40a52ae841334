package io.rollcall.mock.internal.dialect;

import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The operation to run for a parsed Eureka, Consul or Nacos request.
 *
 * @param services the affected services, used for fault matching and the request journal; empty for all services
 * @param id the affected instance ID, or an empty string
 * @param awaitedChange the change that a blocking query waits for, or null to run immediately
 * @param step the code to run, unless an injected fault replaces the response
 */
public record Action(
        List<String> services, String id, @Nullable Change awaitedChange, Step step) {

    public interface Step {
        Reply perform(StoreAccess store);
    }

    /**
     * The change that a blocking query waits for.
     *
     * @param service the service to watch, or null to watch all services
     * @param lastRevision the query completes when the revision exceeds this value
     * @param maxWait the maximum wait time
     */
    public record Change(@Nullable String service, long lastRevision, Duration maxWait) {}

    public static Action of(String service, String id, Step step) {
        return new Action(List.of(service), id, null, step);
    }

    public static Action of(String service, Step step) {
        return of(service, "", step);
    }

    public static Action ofAll(Step step) {
        return new Action(List.of(), "", null, step);
    }

    /**
     * Returns a copy of this action that waits for {@code change}. If {@code change} is null, the copy runs
     * immediately.
     */
    public Action withAwaitedChange(@Nullable Change change) {
        return new Action(services, id, change, step);
    }
}
