/**
 * The {@code bench} command, which runs the JMH microbenchmarks and prints their results. Start with
 * {@code BenchCommand}.
 */
@NullMarked
package io.rollcall.benchmarks.bench;

import org.jspecify.annotations.NullMarked;
