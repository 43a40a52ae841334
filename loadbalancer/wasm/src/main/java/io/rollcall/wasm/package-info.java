/** Runs load balancing strategies that are written as WebAssembly modules. Start with {@code WasmStrategies}. */
@Experimental
@NullMarked
package io.rollcall.wasm;

import io.rollcall.model.Experimental;
import org.jspecify.annotations.NullMarked;
