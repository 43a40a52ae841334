package io.rollcall.registry.support;

import io.rollcall.model.ServiceInstance;
import io.rollcall.registry.RegistryException;
import io.rollcall.registry.RegistryException.Kind;
import io.rollcall.registry.internal.json.UnreadableException;
import io.rollcall.registry.internal.json.Untrusted;
import io.rollcall.registry.internal.proxy.ProxyRejections;
import io.rollcall.registry.security.Credentials;
import io.rollcall.registry.security.CredentialsException;
import java.io.InterruptedIOException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Creates the exceptions of one endpoint, with messages that name the endpoint, the operation, the reason and what to
 * do next. For backends, whatever their protocol. Immutable.
 *
 * @since 0.1
 */
public final class RegistryFailures {
    private final String endpoint;
    private final Advice advice;
    private final Credentials credentials;

    /**
     * What to do next, where that differs between registries. Each is one or more sentences.
     *
     * @param unreachable the advice if there is no response
     * @param wrongUrl the advice if the response is not from this kind of registry
     * @param unauthorized the advice if the credentials are rejected
     * @since 0.1
     */
    public record Advice(String unreachable, String wrongUrl, String unauthorized) {}

    /**
     * The failures of one endpoint.
     *
     * @param endpoint its name, without secrets
     * @param credentials what it is asked with, which no message shows, even if the registry repeats it
     */
    public RegistryFailures(String endpoint, Advice advice, Credentials credentials) {
        this.endpoint = endpoint;
        this.advice = advice;
        this.credentials = credentials;
    }

    /**
     * Maps the HTTP status of an unsuccessful response.
     *
     * @param missing the meaning of a 404: an unknown instance, or a wrong URL
     */
    public static Kind kindOf(int status, Kind missing) {
        return switch (status) {
            case 401, 403 -> Kind.UNAUTHORIZED;
            case 404, 410 -> missing;
            case 408, 504 -> Kind.TIMEOUT;
            case 409 -> Kind.CONFLICT;
            case 429 -> Kind.UNAVAILABLE;
            default -> status >= 500 ? Kind.UNAVAILABLE : Kind.INVALID;
        };
    }

    /** How operations name an instance, such as {@code order-service/o-1}. */
    public static String named(ServiceInstance instance) {
        return instance.service() + "/" + instance.id();
    }

    /**
     * A failure with the advice for its kind.
     *
     * @param operation such as {@code registering order-service/o-1}
     */
    public RegistryException failed(Kind kind, String operation, String reason) {
        return advised(kind, operation, reason, adviceFor(kind), null);
    }

    /** A failure that a client library reports as {@code cause}, with the advice for its kind. */
    public RegistryException failed(Kind kind, String operation, Throwable cause) {
        return advised(kind, operation, reason(cause), adviceFor(kind), cause);
    }

    /** A failure with its own advice, a sentence. */
    public RegistryException failed(Kind kind, String operation, String reason, String next) {
        return failed(kind, operation, reason, next, null);
    }

    /** {@code own} is refused, because a newer generation of the instance is registered. */
    public RegistryException superseded(String operation, long registered, long own) {
        return failed(Kind.CONFLICT, operation, "generation " + registered + " is registered, newer than " + own);
    }

    private String adviceFor(Kind kind) {
        return switch (kind) {
            case UNAVAILABLE, TIMEOUT -> advice.unreachable;
            case UNAUTHORIZED -> advice.unauthorized;
            case NOT_FOUND -> "Register the instance again.";
            case CONFLICT -> "A newer process owns this instance id: stop this one, or give it its own id.";
            case INVALID -> advice.wrongUrl;
        };
    }

    /** There was no response, or a successful one that is unreadable: the request was valid, so a retry may help. */
    public RegistryException broken(String operation, Throwable cause) {
        if (cause instanceof ProxyRejections.Rejected) {
            String next = "Check the access rules of the proxy in front of the registry.";
            return advised(Kind.UNAVAILABLE, operation, reason(cause), next, cause);
        }
        boolean unreadable = cause instanceof UnreadableException;
        Kind kind = cause instanceof InterruptedIOException ? Kind.TIMEOUT : Kind.UNAVAILABLE;
        return advised(kind, operation, reason(cause), unreadable ? advice.wrongUrl : advice.unreachable, cause);
    }

    private static String reason(Throwable cause) {
        String message = cause.getMessage();
        return message == null ? cause.getClass().getSimpleName() : Untrusted.line(message);
    }

    /**
     * What {@code credentials} supply for a request.
     *
     * @throws RegistryException UNAUTHORIZED if they are unavailable
     */
    public static <T extends @Nullable Object> T authorized(Supplier<T> credentials) {
        try {
            return credentials.get();
        } catch (CredentialsException e) {
            throw new RegistryException(Kind.UNAUTHORIZED, String.valueOf(e.getMessage()), e);
        }
    }

    /** A request was made after the client was closed. */
    public RegistryException closed(String operation) {
        return failed(Kind.UNAVAILABLE, operation, "the client is closed", "Connect again.");
    }

    /** A failure with its own advice, a sentence, and its cause. */
    public RegistryException failed(
            Kind kind, String operation, String reason, String next, @Nullable Throwable cause) {
        return advised(kind, operation, reason, credentials.hiddenIn(next), cause);
    }

    /** The advice is Rollcall's own, and stays readable if a password is a word of it. */
    private RegistryException advised(
            Kind kind, String operation, String reason, String own, @Nullable Throwable cause) {
        String said = endpoint + ": " + operation + " failed: " + credentials.hiddenIn(reason) + ". Next: " + own;
        return new RegistryException(kind, said, repeatsSecret(cause) ? null : cause);
    }

    private boolean repeatsSecret(@Nullable Throwable cause) {
        String message = cause == null ? null : cause.toString();
        return cause != null
                && (!credentials.hiddenIn(String.valueOf(message)).equals(message) || repeatsSecret(cause.getCause()));
    }
}
