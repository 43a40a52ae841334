package io.rollcall.wasm;

import io.rollcall.loadbalancer.internal.algorithm.LatencyAverage;
import io.rollcall.loadbalancer.strategy.Candidate;
import io.rollcall.loadbalancer.strategy.Candidates;
import io.rollcall.loadbalancer.strategy.FinishedCall;
import io.rollcall.loadbalancer.strategy.Picker;
import io.rollcall.loadbalancer.strategy.Strategies;
import io.rollcall.loadbalancer.strategy.Strategy;
import io.rollcall.model.RequestContext;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * A strategy that delegates picks to a WebAssembly module. Latencies are tracked as in peak-ewma.
 *
 * @param module the parsed strategy name
 * @param file the file watcher, which all strategies with the same file and hash share
 */
record WasmStrategy(ModuleName module, ModuleFile file) implements Strategy {
    private static final Strategy LATENCIES = Strategies.peakEwma();

    @Override
    public String name() {
        return module.toString();
    }

    /**
     * Returns true, because a module may assign requests to instances by key. The weights must then stay stable. A
     * failing instance therefore keeps its full weight until it is ejected.
     */
    @Override
    public boolean hashesKeys() {
        return true;
    }

    @Override
    public Picker compile(Candidates candidates) {
        WasmPicker picker = new WasmPicker(candidates, file, module.caller());
        file.addListener(picker);
        return picker;
    }

    @Override
    public boolean timed() {
        return true;
    }

    @Override
    public void finished(FinishedCall call) {
        LATENCIES.finished(call);
    }

    @Override
    public void tick(Candidate candidate, long nowNanos) {
        LATENCIES.tick(candidate, nowNanos);
        file.tick(nowNanos);
    }

    @Override
    public @Nullable String failure() {
        return file.failure();
    }

    @Override
    public String describe(Candidate candidate, RequestContext request) {
        double nanos =
                candidate.memory(LatencyAverage.class, LatencyAverage::new).nanos();
        String latency = nanos == LatencyAverage.UNKNOWN ? "" : String.format(Locale.ROOT, ", %.1f ms", nanos / 1e6);
        return candidate.load() + " in flight" + latency;
    }
}
