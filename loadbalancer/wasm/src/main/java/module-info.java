/** Provides WebAssembly load balancing strategies, whose names start with {@code wasm:}. */
module io.rollcall.wasm {
    requires transitive io.rollcall.loadbalancer;
    requires com.dylibso.chicory.compiler;
    requires com.dylibso.chicory.runtime;
    requires com.dylibso.chicory.wasm;

    exports io.rollcall.wasm;

    provides io.rollcall.loadbalancer.strategy.StrategyProvider with
            io.rollcall.wasm.WasmStrategies;
}
