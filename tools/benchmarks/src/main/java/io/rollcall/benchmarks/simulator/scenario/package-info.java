/**
 * The simulation scenarios. Each class defines the setup, metrics and targets of one scenario. Start with
 * {@code Scenarios}.
 */
@NullMarked
package io.rollcall.benchmarks.simulator.scenario;

import org.jspecify.annotations.NullMarked;
