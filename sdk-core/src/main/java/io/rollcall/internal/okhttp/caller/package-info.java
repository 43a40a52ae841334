/**
 * Tracks the application's own OkHttp call, including its timeouts, its cancellation and its time in the queue. Start
 * with {@link io.rollcall.internal.okhttp.caller.CallerTag} for the state of a call,
 * {@link io.rollcall.internal.okhttp.caller.Cancellation} for what happens on a cancellation, and
 * {@link io.rollcall.internal.okhttp.caller.DispatcherExecutor} for asynchronous calls.
 */
@NullMarked
package io.rollcall.internal.okhttp.caller;

import org.jspecify.annotations.NullMarked;
