/**
 * Runs the attempts of an OkHttp call, including retries and hedges. Start with
 * {@link io.rollcall.internal.okhttp.attempt.OkHttpRetryLoop}, which contains the retry loop.
 */
@NullMarked
package io.rollcall.internal.okhttp.attempt;

import org.jspecify.annotations.NullMarked;
