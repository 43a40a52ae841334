/**
 * The fault matrix, which tests the default policy with many fleet sizes, call rates and faults. Start with
 * {@code Situations}.
 */
@NullMarked
package io.rollcall.benchmarks.simulator.matrix;

import org.jspecify.annotations.NullMarked;
