/**
 * Utilities that measure CPU time and heap usage, and that start threads and processes. Start with
 * {@code MeasuringCommand}.
 */
@NullMarked
package io.rollcall.benchmarks.machine;

import org.jspecify.annotations.NullMarked;
