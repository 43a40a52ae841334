package io.rollcall.loadbalancer;

import io.rollcall.loadbalancer.strategy.Candidates;
import io.rollcall.loadbalancer.strategy.DelegatingStrategy;
import io.rollcall.loadbalancer.strategy.Picker;
import io.rollcall.loadbalancer.strategy.Strategy;

/** Passes each pick to its delegate, and runs {@code onCompile} for each compilation. */
record Wrapper(Strategy delegate, Runnable onCompile) implements DelegatingStrategy {
    @Override
    public String name() {
        return "wrapper";
    }

    @Override
    public Picker wrap(Picker picker, Candidates candidates) {
        onCompile.run();
        return picker::pick;
    }
}
