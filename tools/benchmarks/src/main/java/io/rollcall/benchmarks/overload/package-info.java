/**
 * Experiments that compare load balancers on overloaded, cold and slow instances in real processes. Start with
 * {@code OverloadCommand}.
 */
@NullMarked
package io.rollcall.benchmarks.overload;

import org.jspecify.annotations.NullMarked;
