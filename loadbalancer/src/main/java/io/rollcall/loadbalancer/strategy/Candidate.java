package io.rollcall.loadbalancer.strategy;

import io.rollcall.model.ServiceInstance;
import java.util.function.Supplier;

/**
 * An instance together with the statistics of its calls. The statistics outlive updates of the service; they end with
 * the instance, or when its address or generation changes. Threadsafe.
 *
 * @since 0.1
 */
public interface Candidate {

    /** The instance. */
    ServiceInstance instance();

    /** The weight now, above 0: the registered one, or less if the instance gets only a {@link #share()} of it. */
    double weight();

    /**
     * The part of its registered weight that the instance gets now: 1, or less while it starts slowly, refuses calls or
     * is less healthy than its peers. Included in {@link #weight()}.
     */
    default double share() {
        return 1;
    }

    /**
     * Whether the {@link #share()} is smaller because the instance refuses calls. Then its load and latency say little:
     * refusing takes no time.
     */
    default boolean isOverloaded() {
        return false;
    }

    /**
     * Returns the factor of {@link #share()} that is due to errors: 1, or less if the instance fails or rejects more
     * calls than its peers. A strategy that compares loads should not prefer a less reliable candidate, because an
     * instance that fails fast looks idle.
     */
    default double reliability() {
        return 1;
    }

    /** Calls that were selected and have not ended yet. */
    int inFlight();

    /**
     * How busy the instance is: the load that it last reported for all its callers, plus the calls that this caller has
     * sent since; {@link #inFlight()} if it reports no load.
     */
    default int load() {
        return inFlight();
    }

    /**
     * The strategy's own state for this instance, created by {@code initial} at the first call. Each candidate holds
     * one such object; an object of another type is replaced.
     */
    <T> T memory(Class<T> type, Supplier<T> initial);
}
