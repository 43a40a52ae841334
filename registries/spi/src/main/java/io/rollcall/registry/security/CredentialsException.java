package io.rollcall.registry.security;

import io.rollcall.model.Experimental;
import io.rollcall.model.RollcallException;
import org.jspecify.annotations.Nullable;

/**
 * Thrown when a credentials source fails or returns an invalid value. The message contains no secrets. Backends convert
 * this exception to a {@code RegistryException} of kind UNAUTHORIZED.
 *
 * @since 0.1
 */
@Experimental
public final class CredentialsException extends RollcallException {
    private static final long serialVersionUID = 1L;

    /** Creates an exception with the given message and an optional cause. */
    public CredentialsException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }
}
