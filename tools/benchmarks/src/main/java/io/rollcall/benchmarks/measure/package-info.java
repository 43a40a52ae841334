/** Experiments that measure the end-to-end cost of the SDK over real sockets. Start with {@code MeasureCommand}. */
@NullMarked
package io.rollcall.benchmarks.measure;

import org.jspecify.annotations.NullMarked;
