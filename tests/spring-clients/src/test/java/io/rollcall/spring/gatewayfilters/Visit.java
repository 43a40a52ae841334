package io.rollcall.spring.gatewayfilters;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** The response that a visitor got, and the requests that the gateway forwarded for that visitor. */
record Visit(
        int status,
        Message response,
        List<Message> forwardedRequests,
        @Nullable String failureReason) {

    boolean isSuccess() {
        return status < 500;
    }
}
