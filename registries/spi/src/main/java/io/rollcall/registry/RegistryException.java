package io.rollcall.registry;

import io.rollcall.model.Experimental;
import io.rollcall.model.RollcallException;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Thrown when a request to a registry fails. Applications receive this exception from service lookups and from
 * fail-fast registrations. The message contains no secrets.
 *
 * <pre>{@code
 * try {
 *     instance = rollcall.service("user-service").choose();
 * } catch (RegistryException e) {
 *     if (e.kind().isTransient()) {
 *         // No instances have been fetched yet. A later call may succeed.
 *     }
 * }
 * }</pre>
 *
 * @since 0.1
 */
public final class RegistryException extends RollcallException {
    private static final long serialVersionUID = 1L;

    /** The kind of a failure. All registries use the same kinds. */
    public enum Kind {
        /** The registry is unreachable or overloaded, or its response cannot be parsed. The request can be retried. */
        UNAVAILABLE(true),
        /** The registry did not respond in time. The request can be retried. */
        TIMEOUT(true),
        /** The instance is not registered. */
        NOT_FOUND(false),
        /** A newer generation of the instance is registered. */
        CONFLICT(false),
        /** The credentials are missing, invalid or insufficient. */
        UNAUTHORIZED(false),
        /** The registry rejected the request as invalid. */
        INVALID(false);

        private final boolean transientFailure;

        Kind(boolean transientFailure) {
            this.transientFailure = transientFailure;
        }

        /** Returns whether the same request may succeed later or at another endpoint. */
        public boolean isTransient() {
            return transientFailure;
        }
    }

    private final Kind kind;
    private final transient @Nullable NewerGeneration newerGeneration;

    /** Creates an exception with the given kind and message. */
    public RegistryException(Kind kind, String message) {
        this(kind, message, null);
    }

    /** Creates an exception with the given kind, message and cause. */
    public RegistryException(Kind kind, String message, @Nullable Throwable cause) {
        super(message, cause);
        this.kind = kind;
        this.newerGeneration = null;
    }

    /** Creates a {@link Kind#CONFLICT} exception with details of the newer generation that is registered. */
    @Experimental
    public RegistryException(String message, NewerGeneration newerGeneration) {
        super(message, null);
        this.kind = Kind.CONFLICT;
        this.newerGeneration = newerGeneration;
    }

    /** Returns the kind of the failure. */
    public Kind kind() {
        return kind;
    }

    /**
     * Returns details of the newer generation that caused a {@link Kind#CONFLICT}. The result is empty for other kinds
     * of failure, and if the registry reports no details.
     */
    @Experimental
    public Optional<NewerGeneration> newerGeneration() {
        return Optional.ofNullable(newerGeneration);
    }
}
