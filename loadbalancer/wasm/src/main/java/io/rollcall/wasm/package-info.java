/**
 * Runs load balancing strategies that are written as WebAssembly modules. Start with {@code WasmStrategies}.
 *
 * <p>The loader and the runtime share this package. Generated classes are defined here at run time, and they need
 * package-private access to {@code CompiledCode}, {@code GuestMemory} and {@code Instructions}.
 */
@NullMarked
package io.rollcall.wasm;

import org.jspecify.annotations.NullMarked;
