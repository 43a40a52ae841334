/** JMH benchmarks for Rollcall's strategies and for minimal baseline implementations. Start with {@code Picks}. */
@NullMarked
package io.rollcall.benchmarks.pick;

import org.jspecify.annotations.NullMarked;
