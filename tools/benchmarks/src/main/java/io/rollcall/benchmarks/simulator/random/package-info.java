/**
 * Compares the default policy with round robin in randomly drawn scenarios. Random scenarios find the weak spots that
 * nobody thought of when writing the fault matrix. Start with {@code RandomScenarios}.
 */
@NullMarked
package io.rollcall.benchmarks.simulator.random;

import org.jspecify.annotations.NullMarked;
