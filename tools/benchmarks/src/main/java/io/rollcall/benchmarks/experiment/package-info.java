/** The types for experiments, their results and their targets. Start with {@code ExperimentsCommand}. */
@NullMarked
package io.rollcall.benchmarks.experiment;

import org.jspecify.annotations.NullMarked;
