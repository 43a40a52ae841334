/**
 * A deterministic simulator that runs hours of load-balanced traffic in seconds. Start with {@code SimulateCommand}.
 */
@NullMarked
package io.rollcall.benchmarks.simulator;

import org.jspecify.annotations.NullMarked;
