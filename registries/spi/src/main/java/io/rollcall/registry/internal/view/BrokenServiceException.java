package io.rollcall.registry.internal.view;

import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * The cause of a failure that concerns only the requested service, such as SERVFAIL in DNS. The endpoint has responded,
 * so the failure does not count toward its circuit breaker.
 */
public final class BrokenServiceException extends IOException {
    private static final long serialVersionUID = 1;

    public BrokenServiceException(String reason, @Nullable Throwable cause) {
        super(reason, cause);
    }
}
