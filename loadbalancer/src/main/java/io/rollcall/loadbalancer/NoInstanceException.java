package io.rollcall.loadbalancer;

import io.rollcall.model.RollcallException;

/**
 * Thrown when no instance is eligible for a call. The message shows how many instances passed each stage of the policy,
 * and suggests a fix.
 *
 * @since 0.1
 */
public final class NoInstanceException extends RollcallException {
    private static final long serialVersionUID = 1L;

    private final String service;

    NoInstanceException(String service, String message) {
        super(message);
        this.service = service;
    }

    /** Returns the name of the service that was called. */
    public String service() {
        return service;
    }
}
