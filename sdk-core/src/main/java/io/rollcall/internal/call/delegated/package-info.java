/**
 * Runs balanced calls whose attempts are sent by the application's own client. Start with
 * {@link io.rollcall.internal.call.delegated.DelegatedCall} for blocking calls and
 * {@link io.rollcall.internal.call.delegated.PendingCall} for asynchronous calls.
 */
@NullMarked
package io.rollcall.internal.call.delegated;

import org.jspecify.annotations.NullMarked;
