/**
 * The state and the decisions of one balanced call, independent of the client. Start with
 * {@link io.rollcall.internal.call.CallState}. {@link io.rollcall.internal.call.InstanceSelector} selects instances,
 * {@link io.rollcall.internal.call.RetryDecision} decides on retries and hedges, and
 * {@link io.rollcall.internal.call.OutcomeReporter} reports outcomes.
 */
@NullMarked
package io.rollcall.internal.call;

import org.jspecify.annotations.NullMarked;
