/**
 * The state that all calls of one Rollcall share, such as bulkheads, circuit breakers and connection probes. Start with
 * {@link io.rollcall.internal.call.shared.CallEnvironment}.
 */
@NullMarked
package io.rollcall.internal.call.shared;

import org.jspecify.annotations.NullMarked;
