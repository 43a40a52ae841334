package io.rollcall.metrics;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Timer;
import io.rollcall.event.CallAttemptEvent;
import io.rollcall.model.Outcome;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.jspecify.annotations.Nullable;

/**
 * The meters of the call path of one service. Allocates nothing.
 *
 * <p><b>Concurrency.</b> Threadsafe, without a lock. A meter is created on first use and cached in an array; two
 * threads that create it at once get the same one from the registry.
 */
final class CallMeters {
    static final String NO_ZONE = "none";

    private static final Outcome[] OUTCOMES = Outcome.values();
    /** Instances may name any zone. */
    private static final int MOST_ZONES = 20;

    private final MeterGroup meters;
    private final AtomicReferenceArray<@Nullable Counter> finished = new AtomicReferenceArray<>(OUTCOMES.length);
    private final AtomicReferenceArray<@Nullable Timer> attempts =
            new AtomicReferenceArray<>(CallAttemptEvent.Kind.values().length * OUTCOMES.length);
    /** By the instance's zone. */
    private final Map<String, ZoneMeters> zones = new ConcurrentHashMap<>();

    private volatile String strategy = "";
    private volatile String callerZone = NO_ZONE;

    CallMeters(MeterGroup meters) {
        this.meters = meters;
    }

    /** What is the same for all selections from now on. */
    void plan(String strategy, String callerZone) {
        if (!strategy.equals(this.strategy) || !callerZone.equals(this.callerZone)) {
            this.strategy = strategy;
            this.callerZone = callerZone;
            zones.clear();
            to(NO_ZONE); // Prometheus does not see the increase of a counter that starts at 1.
        }
    }

    void selected(@Nullable String zone) {
        to(zone).selections.increment();
    }

    void transferred(@Nullable String zone, long bytes) {
        to(zone).bytes.increment(bytes);
    }

    /** What goes from the caller's zone to another one, or to its own. */
    private record ZoneMeters(Counter selections, Counter bytes) {}

    private ZoneMeters to(@Nullable String zone) {
        String named = zone == null ? NO_ZONE : zone;
        ZoneMeters known = zones.get(named);
        return known != null
                ? known
                : zones.computeIfAbsent(zones.size() < MOST_ZONES ? named : RollcallMetrics.OTHER, this::created);
    }

    private ZoneMeters created(String zone) {
        return new ZoneMeters(
                meters.counter(
                        "rollcall.loadbalancer.selections",
                        "Instances that were selected for a call",
                        "strategy",
                        strategy,
                        "caller.zone",
                        callerZone,
                        "zone",
                        zone),
                meters.counter(
                        "rollcall.loadbalancer.bytes",
                        "Bytes that calls sent and received",
                        "caller.zone",
                        callerZone,
                        "zone",
                        zone));
    }

    void finished(Outcome outcome) {
        Counter known = finished.get(outcome.ordinal());
        if (known == null) {
            known = meters.counter(
                    "rollcall.loadbalancer.calls", "Calls to selected instances that ended", "outcome", tag(outcome));
            finished.set(outcome.ordinal(), known);
        }
        known.increment();
    }

    /** A rejected request is no error of the call, so queries for other outcomes than success must not find it. */
    private static String tag(Outcome outcome) {
        return RollcallMetrics.lower(outcome.isSuccess() ? Outcome.SUCCESS : outcome);
    }

    void attempted(CallAttemptEvent attempt) {
        int at = attempt.kind().ordinal() * OUTCOMES.length + attempt.outcome().ordinal();
        Timer known = attempts.get(at);
        if (known == null) {
            known = meters.timer(
                    "rollcall.client.attempts",
                    "Attempts of balanced HTTP calls, until the first byte of the response",
                    "kind",
                    RollcallMetrics.lower(attempt.kind()),
                    "outcome",
                    tag(attempt.outcome()));
            attempts.set(at, known);
        }
        known.record(attempt.took());
    }
}
