package io.rollcall.spring.cloud;

import org.springframework.http.HttpStatus;
import org.springframework.http.HttpStatusCode;
import org.springframework.http.ProblemDetail;
import org.springframework.web.ErrorResponse;
import org.springframework.web.bind.annotation.ResponseStatus;

/**
 * Thrown if a request to {@code /actuator/serviceregistry} contains an unknown status. The exception results in HTTP
 * 400. This class has {@code @ResponseStatus} and also implements {@code ErrorResponse}. Which of the two Spring uses
 * depends on the port that serves Actuator.
 */
@ResponseStatus(HttpStatus.BAD_REQUEST)
final class IllegalStatusException extends IllegalArgumentException implements ErrorResponse {
    private IllegalStatusException(String message, Throwable cause) {
        super(message, cause);
    }

    /**
     * Creates the exception. The declared return type is the superclass, so that the calling class can be loaded
     * without spring-web.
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
