/**
 * Load-balanced calls through your own client, such as another HTTP client or a client for another protocol. These
 * calls use the same instance selection, retries, retry budget, circuit breakers and events as Rollcall's built-in HTTP
 * client. Start with {@link io.rollcall.call.CallRequest} and {@link io.rollcall.call.AttemptSender}.
 */
@NullMarked
package io.rollcall.call;

import org.jspecify.annotations.NullMarked;
