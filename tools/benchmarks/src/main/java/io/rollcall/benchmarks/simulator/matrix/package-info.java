/** The fault matrix: how the default policy handles many fleets, call rates and faults. */
@NullMarked
package io.rollcall.benchmarks.simulator.matrix;

import org.jspecify.annotations.NullMarked;
