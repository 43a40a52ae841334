package io.rollcall.spring.cloud.gateway;

import io.rollcall.http.ServiceCallException;
import io.rollcall.spring.internal.call.SpringCall;
import org.springframework.web.server.ServerWebExchange;

/**
 * The two exceptions of a call whose connection failed.
 *
 * @param filterError the HTTP client's exception. Filters such as Retry and CircuitBreaker select failures by its type.
 * @param handlerError the exception with the response status, which exception handlers get after the last filter
 */
record FailedCall(Throwable filterError, Throwable handlerError) {
    private static final String ATTRIBUTE = FailedCall.class.getName();

    /** Returns the exception for the gateway's filters, and stores the exception for its handlers in the exchange. */
    static Throwable toFilterError(ServerWebExchange exchange, ServiceCallException failure, Throwable thrown) {
        Throwable handlerError = SpringCall.gatewayError(failure, thrown);
        Throwable clientError = failure.getCause();
        if (thrown != failure || clientError == null || failure.attempts().isEmpty()) {
            return handlerError;
        }
        if (ServiceCallException.find(clientError).isPresent()) {
            return handlerError; // A shared exception must not collect the failures of all calls.
        }
        // This lets a fallback use ServiceCallException.find. The copy has no cause, which would create a cycle.
        clientError.addSuppressed(new ServiceCallException(
                failure.service(),
                failure.reason(),
                failure.attempts(),
                failure.mayHaveBeenProcessed(),
                String.valueOf(failure.getMessage()),
                null));
        exchange.getAttributes().put(ATTRIBUTE, new FailedCall(clientError, handlerError));
        return clientError;
    }

    /** Returns the exception for the gateway's handlers. An exception that a filter has created stays unchanged. */
    static Throwable toHandlerError(ServerWebExchange exchange, Throwable thrown) {
        FailedCall failedCall = exchange.getAttribute(ATTRIBUTE);
        return failedCall != null && failedCall.filterError == thrown ? failedCall.handlerError : thrown;
    }
}
