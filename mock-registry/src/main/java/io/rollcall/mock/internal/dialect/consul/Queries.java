package io.rollcall.mock.internal.dialect.consul;

import io.rollcall.mock.instance.RejectedRequestException;
import io.rollcall.mock.internal.dialect.Action;
import io.rollcall.mock.internal.dialect.DialectRequest;
import io.rollcall.mock.internal.dialect.DialectRoute;
import io.rollcall.mock.internal.dialect.Reply;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** Handles the query parameters that Consul's list endpoints share. */
final class Queries {
    private static final Duration DEFAULT_WAIT = Duration.ofMinutes(5);
    private static final Duration MAX_WAIT = Duration.ofMinutes(10);

    private Queries() {}

    /**
     * Wraps a request parser so that it rejects Consul filter expressions. The mock registry does not support filters.
     */
    static DialectRoute.Reader rejectFilters(DialectRoute.Reader reader) {
        return request -> request.query("filter", "").isEmpty()
                ? reader.read(request)
                : Action.ofAll(access -> Reply.text(
                        501,
                        "filter: this registry does not support filter expressions. Next: request the full list."));
    }

    /**
     * Returns an error response if the request names another datacenter. Returns null if the request is for the local
     * datacenter.
     */
    static @Nullable Action rejectOtherDatacenter(DialectRequest request) {
        String datacenter = request.query("dc", ConsulNode.DATACENTER);
        return datacenter.equals(ConsulNode.DATACENTER)
                ? null
                : Action.ofAll(access -> Reply.text(500, "No path to datacenter"));
    }

    /** Returns the change that a blocking query waits for, or null if the query is not blocking. */
    static Action.@Nullable Change awaitedChange(DialectRequest request, @Nullable String service) {
        String wait = request.query("wait", "");
        Duration requestedWait = wait.isEmpty() ? DEFAULT_WAIT : GoDuration.parse("wait", wait);
        String index = request.query("index", "0");
        if (!index.matches("[0-9]{1,18}")) {
            throw RejectedRequestException.invalid("index", index, "a whole number, at least 0");
        }
        long lastIndex = Long.parseLong(index);
        Duration cappedWait = requestedWait.compareTo(MAX_WAIT) < 0 ? requestedWait : MAX_WAIT;
        Duration maxWait = requestedWait.isZero() ? DEFAULT_WAIT : cappedWait;
        return lastIndex == 0 ? null : new Action.Change(service, lastIndex - 1, maxWait);
    }
}
