package io.rollcall.mock.fault;

import java.time.Duration;
import java.util.Optional;

/**
 * The last step in building a fault. To inject the fault, call {@link #once()}, {@link #times}, {@link #lasting} or
 * {@link #untilCleared()}. This class is immutable.
 *
 * @since 0.1
 */
public final class FaultSchedule {
    private final Faults faults;
    private final FaultSpec spec;

    FaultSchedule(Faults faults, FaultSpec spec) {
        this.faults = faults;
        this.spec = spec;
    }

    /** Delays the effect by a fixed duration. The delay uses real time, even if the registry has a virtual clock. */
    public FaultSchedule after(Duration delay) {
        return after(delay, delay);
    }

    /** Delays the effect by a random duration, uniformly distributed between the given bounds. */
    public FaultSchedule after(Duration min, Duration max) {
        return new FaultSchedule(faults, copySpec(min, max, spec.times(), spec.lasting()));
    }

    /** Injects the fault into the next matching request. */
    public Fault once() {
        return times(1);
    }

    /** Injects the fault into the given number of matching requests. */
    public Fault times(int requests) {
        return faults.order(copySpec(spec.minDelay(), spec.maxDelay(), requests, Optional.empty()));
    }

    /** Injects the fault into all matching requests for the given duration, measured on the registry's clock. */
    public Fault lasting(Duration duration) {
        return faults.order(copySpec(spec.minDelay(), spec.maxDelay(), Integer.MAX_VALUE, Optional.of(duration)));
    }

    /** Injects the fault into all matching requests until you call {@link Fault#clear()} or {@link Faults#clear()}. */
    public Fault untilCleared() {
        return faults.order(spec);
    }

    private FaultSpec copySpec(Duration minDelay, Duration maxDelay, int times, Optional<Duration> duration) {
        return new FaultSpec(spec.pattern(), spec.share(), spec.effect(), minDelay, maxDelay, times, duration);
    }
}
