/** Runs load balancing strategies that are written as WebAssembly modules. Start with {@code WasmStrategies}. */
@NullMarked
package io.rollcall.wasm;

import org.jspecify.annotations.NullMarked;
