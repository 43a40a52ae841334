package io.rollcall.mock.internal.fault;

import io.rollcall.mock.clock.RegistryClock;
import io.rollcall.mock.fault.Fault;
import io.rollcall.mock.fault.FaultSpec;
import io.rollcall.mock.fault.Faults;
import io.rollcall.mock.request.Operation;
import io.rollcall.mock.request.RegistryRequest;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Holds the injected faults and selects the fault for each request.
 *
 * <p><b>Concurrency.</b> One lock guards all modifications. Requests read the list of faults without locking.
 */
public final class FaultPlan implements Faults {
    private final RegistryClock clock;
    private final SplittableRandom seeds;
    /** Push events are suspended while this set is not empty. */
    private final Set<PushFreeze> freezes = new LinkedHashSet<>();

    private Consumer<Boolean> freezeListener = frozen -> {};
    /** The faults, newest first. */
    private volatile List<ActiveFault> faults = List.of();

    /**
     * Creates an empty set of faults.
     *
     * @param clock the clock that measures fault durations
     * @param seed the random seed for selecting requests and delays
     */
    public FaultPlan(RegistryClock clock, long seed) {
        this.clock = clock;
        this.seeds = new SplittableRandom(seed);
    }

    /** Returns the fault to inject into the request, or null if no fault applies. */
    public @Nullable InjectedFault selectFault(RegistryRequest request) {
        for (ActiveFault fault : faults) {
            InjectedFault injectedFault = fault.applyTo(request);
            if (injectedFault != null) {
                return injectedFault;
            }
        }
        return null;
    }

    /** Returns true if no request faults are injected. */
    public boolean isEmpty() {
        return faults.isEmpty();
    }

    public boolean mayAffect(RegistryRequest request) {
        return faults.stream().anyMatch(fault -> fault.mayAffect(request));
    }

    /** Returns whether a fault could block push events for {@code service} to a client at {@code address}. */
    public synchronized boolean mayBlockPushes(String service, String address) {
        return !freezes.isEmpty()
                || mayAffect(new RegistryRequest(Operation.EVENTS, List.of(service), List.of(), address));
    }

    /** Sets the callback that suspends and resumes push events, replacing the previous callback. */
    public synchronized void setFreezeListener(Consumer<Boolean> listener) {
        freezeListener = listener;
        freezeListener.accept(!freezes.isEmpty());
    }

    @Override
    public synchronized Fault order(FaultSpec spec) {
        ActiveFault fault = new ActiveFault(spec, clock, seeds.split());
        List<ActiveFault> newFaults = new ArrayList<>();
        newFaults.add(fault);
        faults.stream()
                .filter(oldFault -> oldFault.active() || oldFault.mayHoldRequests())
                .forEach(newFaults::add);
        faults = List.copyOf(newFaults);
        return fault;
    }

    @Override
    public synchronized Fault freezePushes() {
        PushFreeze freeze = new PushFreeze();
        freezes.add(freeze);
        freezeListener.accept(true);
        return freeze;
    }

    @Override
    public synchronized List<Fault> active() {
        List<Fault> activeFaults = new ArrayList<>(freezes);
        faults.stream().filter(ActiveFault::active).forEach(activeFaults::add);
        return List.copyOf(activeFaults);
    }

    /** Returns the active faults, and those that have ended but still hold a request. */
    public synchronized List<Fault> clearable() {
        List<Fault> clearableFaults = new ArrayList<>(freezes);
        faults.stream().filter(fault -> fault.active() || fault.holdsRequests()).forEach(clearableFaults::add);
        return clearableFaults;
    }

    /** Closes the connections of the hanging requests, but keeps the faults. */
    public void endHangingRequests() {
        faults.forEach(ActiveFault::closeHanging);
    }

    @Override
    public synchronized void clear() {
        List<ActiveFault> oldFaults = faults;
        faults = List.of();
        oldFaults.forEach(ActiveFault::clear);
        List.copyOf(freezes).forEach(Fault::clear);
    }

    private final class PushFreeze implements Fault {
        @Override
        public String description() {
            return "pushes are frozen";
        }

        /** Returns 0, because this fault affects streams rather than individual requests. */
        @Override
        public int hits() {
            return 0;
        }

        @Override
        public boolean active() {
            synchronized (FaultPlan.this) {
                return freezes.contains(this);
            }
        }

        @Override
        public void clear() {
            synchronized (FaultPlan.this) {
                if (freezes.remove(this) && freezes.isEmpty()) {
                    freezeListener.accept(false);
                }
            }
        }
    }
}
