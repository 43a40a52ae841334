package io.rollcall.loadbalancer.internal.plan;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;

/**
 * Holds state that must survive when the routing plan is recompiled, such as round-robin positions. Each compilation
 * works on a new {@linkplain #successor() successor} of this object. The successor copies only the entries that the new
 * plan asks for. Without this cleanup, entries for metadata values that no longer exist would accumulate.
 *
 * <p>A plan's state holds its splits and its {@linkplain PoolCache pools}. Each pool has a separate state for its
 * strategy.
 *
 * <p><em>Concurrency:</em> this class is used only during plan compilation, under the balancer's lock. The stored
 * objects are thread-safe.
 */
public final class CarriedState {
    private final Map<List<Object>, Object> states;
    private final Map<List<Object>, Object> previousStates;
    private final List<String> partition;

    public CarriedState() {
        this(new HashMap<>(), Map.of(), List.of());
    }

    private CarriedState(
            Map<List<Object>, Object> states, Map<List<Object>, Object> previousStates, List<String> partition) {
        this.states = states;
        this.previousStates = previousStates;
        this.partition = partition;
    }

    /** Returns a view whose entries are separate from those of other {@linkplain RouteTable partitions}. */
    CarriedState inPartition(List<String> newPartition) {
        return new CarriedState(states, previousStates, newPartition);
    }

    /**
     * Returns the state of the given type for {@code owner}, and creates the state if necessary.
     *
     * @param owner the key of a route, a pool or a zone
     */
    <T> T keep(Object owner, Class<T> type, Supplier<T> factory) {
        List<Object> key = List.of(partition, owner, type);
        Object existingState = states.getOrDefault(key, previousStates.get(key));
        T state = type.cast(Objects.requireNonNullElseGet(existingState, factory));
        states.put(key, state);
        return state;
    }

    /** Keeps all entries of the previous compilation, even if this compilation does not ask for them. */
    void keepAll() {
        previousStates.forEach(states::putIfAbsent);
    }

    /** Returns the state for the next plan. Entries that the next plan does not use are dropped. */
    public CarriedState successor() {
        return new CarriedState(new HashMap<>(), states, partition);
    }
}
