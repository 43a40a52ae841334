package io.rollcall.mock.fault;

import io.rollcall.mock.instance.Internal;
import io.rollcall.mock.request.RequestPattern;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;

/**
 * A builder for a fault. First select the affected requests, then choose the effect. Each effect method returns a
 * {@link FaultSchedule}, which sets the duration and injects the fault. This class is immutable.
 *
 * @since 0.1
 */
public final class FaultBuilder {
    private final Faults faults;
    private final RequestPattern pattern;
    private final double share;

    FaultBuilder(Faults faults, RequestPattern pattern) {
        this(faults, pattern, 1);
    }

    private FaultBuilder(Faults faults, RequestPattern pattern, double share) {
        this.faults = faults;
        this.pattern = pattern;
        this.share = share;
    }

    /** Restricts the fault to requests for the given service. */
    public FaultBuilder service(String name) {
        return new FaultBuilder(faults, pattern.service(name), share);
    }

    /** Restricts the fault to requests for the given instance. */
    public FaultBuilder instance(String id) {
        return new FaultBuilder(faults, pattern.instance(id), share);
    }

    /** Restricts the fault to requests from the given IP address. */
    public FaultBuilder client(String address) {
        return new FaultBuilder(faults, pattern.client(address), share);
    }

    /**
     * Restricts the fault to a random fraction of the matching requests. The fraction must be greater than 0 and at
     * most 1. The default is 1.
     */
    public FaultBuilder share(double fraction) {
        return new FaultBuilder(faults, pattern, fraction);
    }

    /** Responds with the given status and an RFC 9457 problem body, without processing the request. */
    public FaultSchedule respond(int status) {
        String problem = "{\"type\":\"urn:rollcall:problem:injected-fault\",\"title\":\"Fault injected by a test\","
                + "\"status\":" + status + ",\"detail\":\"An injected fault is active.\","
                + "\"action\":\"Clear the fault.\"}";
        return respond(status, problem);
    }

    /** Responds with the given status and JSON body, without processing the request. */
    public FaultSchedule respond(int status, String body) {
        Objects.requireNonNull(body, "respond: body");
        return withEffect(new FaultEffect(FaultEffect.Kind.RESPOND, status, body));
    }

    /** Processes the request after a fixed delay. */
    public FaultSchedule delay(Duration delay) {
        Objects.requireNonNull(delay, "delay");
        return delay(delay, delay);
    }

    /** Processes the request after a random delay, uniformly distributed between the given bounds. */
    public FaultSchedule delay(Duration min, Duration max) {
        Objects.requireNonNull(min, "delay: min");
        Objects.requireNonNull(max, "delay: max");
        return withEffect(FaultEffect.of(FaultEffect.Kind.DELAY)).after(min, max);
    }

    /** Closes the connection without processing the request or sending a response. */
    public FaultSchedule reset() {
        return withEffect(FaultEffect.of(FaultEffect.Kind.RESET));
    }

    /** Leaves the request unprocessed and sends no response. The connection is closed when the fault is cleared. */
    public FaultSchedule hang() {
        return withEffect(FaultEffect.of(FaultEffect.Kind.HANG));
    }

    /** Processes the request, but closes the connection after sending half of the response body. */
    public FaultSchedule truncate() {
        return withEffect(FaultEffect.of(FaultEffect.Kind.TRUNCATE));
    }

    /** Responds with status 200 and malformed JSON, without processing the request. */
    public FaultSchedule garbage() {
        return withEffect(FaultEffect.of(FaultEffect.Kind.GARBAGE));
    }

    /** Responds with an empty instance list at the current revision, to simulate data loss. */
    public FaultSchedule emptyList() {
        return withEffect(FaultEffect.of(FaultEffect.Kind.EMPTY_LIST));
    }

    /** Responds with revision 0, to simulate a registry with stale data. */
    public FaultSchedule staleRevision() {
        return withEffect(FaultEffect.of(FaultEffect.Kind.STALE_REVISION));
    }

    /** Responds with success but ignores the request. For example, a heartbeat does not renew the lease. */
    public FaultSchedule ignore() {
        return withEffect(FaultEffect.of(FaultEffect.Kind.IGNORE));
    }

    /** Expires the lease just before processing the heartbeat, so that the registry responds with status 404. */
    public FaultSchedule loseLease() {
        return withEffect(FaultEffect.of(FaultEffect.Kind.LOSE_LEASE));
    }

    /**
     * Sets the effect from an enum constant.
     *
     * @throws IllegalArgumentException if the kind is {@link FaultEffect.Kind#RESPOND}, which needs a status
     * @hidden
     */
    @Internal
    public FaultSchedule effect(FaultEffect.Kind kind) {
        Objects.requireNonNull(kind, "effect: kind");
        return withEffect(FaultEffect.of(kind));
    }

    private FaultSchedule withEffect(FaultEffect effect) {
        return new FaultSchedule(
                faults,
                new FaultSpec(
                        pattern, share, effect, Duration.ZERO, Duration.ZERO, Integer.MAX_VALUE, Optional.empty()));
    }
}
