package io.rollcall.spring.cloud;

import org.springframework.http.HttpStatus;
import org.springframework.http.HttpStatusCode;
import org.springframework.http.ProblemDetail;
import org.springframework.web.ErrorResponse;
import org.springframework.web.bind.annotation.ResponseStatus;

/**
 * Thrown if a request to {@code /actuator/serviceregistry} contains an unknown status. The exception results in HTTP
 * 400. This class declares the HTTP status twice, through {@code @ResponseStatus} and through {@code ErrorResponse}.
 * Spring reads only one of the two, depending on the port that serves Actuator.
 */
@ResponseStatus(HttpStatus.BAD_REQUEST)
final class IllegalStatusException extends IllegalArgumentException implements ErrorResponse {
    private IllegalStatusException(String message, Throwable cause) {
        super(message, cause);
    }

    /**
     * Creates the exception. This class depends on spring-web, which may be missing. The method therefore declares the
     * superclass as its return type, so that the JVM can load the calling class without loading this class.
     */
    static IllegalArgumentException of(String message, Throwable cause) {
        return new IllegalStatusException(message, cause);
    }

    @Override
    public HttpStatusCode getStatusCode() {
        return HttpStatus.BAD_REQUEST;
    }

    @Override
    public ProblemDetail getBody() {
        return ProblemDetail.forStatusAndDetail(HttpStatus.BAD_REQUEST, String.valueOf(getMessage()));
    }
}
