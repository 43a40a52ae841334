package io.rollcall.mock.internal.fault;

import io.rollcall.mock.clock.RegistryClock;
import io.rollcall.mock.fault.Fault;
import io.rollcall.mock.fault.FaultEffect;
import io.rollcall.mock.fault.FaultSpec;
import io.rollcall.mock.request.RegistryRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * An injected fault that tracks how many requests it has affected and when it expires.
 *
 * <p><b>Concurrency.</b> This object's monitor guards the random generator and the hit count. Hanging requests are kept
 * in a concurrent set.
 */
public final class ActiveFault implements Fault {
    private final FaultSpec spec;
    private final RegistryClock clock;
    private final long startNanos;
    private final SplittableRandom random;
    private final Set<Runnable> hangingRequests = ConcurrentHashMap.newKeySet();
    private final AtomicBoolean cleared = new AtomicBoolean();
    private int hits;

    ActiveFault(FaultSpec spec, RegistryClock clock, SplittableRandom random) {
        this.spec = spec;
        this.clock = clock;
        this.startNanos = clock.nanos();
        this.random = random;
    }

    /** Applies this fault to a request. Returns null if the request is not affected. */
    synchronized @Nullable InjectedFault applyTo(RegistryRequest request) {
        if (!mayAffect(request) || random.nextDouble() >= spec.share()) {
            return null;
        }
        hits++;
        return new InjectedFault(spec.effect(), nextDelay(), this);
    }

    synchronized boolean mayAffect(RegistryRequest request) {
        return active() && spec.pattern().test(request);
    }

    private Duration nextDelay() {
        long rangeNanos = spec.maxDelay().minus(spec.minDelay()).toNanos();
        return spec.minDelay().plusNanos(random.nextLong(rangeNanos + 1));
    }

    /** Returns whether requests may still hang, which they do even after the fault has been used up. */
    boolean mayHoldRequests() {
        return spec.effect().kind() == FaultEffect.Kind.HANG && !cleared.get();
    }

    boolean holdsRequests() {
        return !hangingRequests.isEmpty();
    }

    /** Registers a hanging request, whose connection is closed when the fault is cleared. */
    public void addHanging(Runnable close) {
        hangingRequests.add(close);
        if (cleared.get()) {
            closeHanging();
        }
    }

    /** Removes a hanging request after the client has closed its connection. */
    public void removeHanging(Runnable close) {
        hangingRequests.remove(close);
    }

    @Override
    public String description() {
        return spec.toString();
    }

    @Override
    public synchronized int hits() {
        return hits;
    }

    @Override
    public synchronized boolean active() {
        return !cleared.get() && hits < spec.times() && isWithinDuration();
    }

    private boolean isWithinDuration() {
        return spec.lasting().isEmpty()
                || clock.nanos() - startNanos < spec.lasting().get().toNanos();
    }

    @Override
    public void clear() {
        cleared.set(true);
        closeHanging();
    }

    void closeHanging() {
        for (Runnable close : new ArrayList<>(hangingRequests)) {
            if (hangingRequests.remove(close)) {
                close.run();
            }
        }
    }

    @Override
    public String toString() {
        return description();
    }
}
