package io.rollcall.mock.request;

import java.time.Duration;
import java.time.Instant;

/**
 * An immutable record of a request that the registry received, and of its outcome.
 *
 * @param request the request
 * @param status the response status, or 0 if the response is pending or the connection closed without a response
 * @param receivedAt the arrival time on the registry's clock
 * @param duration the time until the response was sent or the connection was closed
 * @param fault the description of the injected fault, or an empty string if no fault applied
 * @since 0.1
 */
public record RecordedRequest(
        RegistryRequest request, int status, Instant receivedAt, Duration duration, String fault) {}
