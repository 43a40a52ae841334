package io.rollcall.call;

import io.rollcall.http.Idempotency;
import io.rollcall.model.RequestContext;
import io.rollcall.model.ServiceInstance;
import java.net.URI;
import org.jspecify.annotations.Nullable;

/**
 * The properties of a request that decide which instances may receive it, and whether it may be sent again:
 *
 * <pre>{@code
 * CallRequest.http("GET", "/users/42").and("x-canary", "true")
 * CallRequest.repeatable("GET cart").key(cartId)
 * CallRequest.once("INCR visits")
 * }</pre>
 *
 * <p>An adapter for a client implements this interface on top of the client's request, without copying. Its
 * {@code toString()} names the request in messages, as in {@code GET http://user-service/users/42}; it must not contain
 * secrets.
 *
 * @since 0.1
 */
public interface CallRequest {

    /** The attributes and key for routes and hash strategies. Always the same. */
    RequestContext context();

    /** Whether the request is idempotent. For HTTP, {@link io.rollcall.http.Idempotency} decides that. */
    boolean isIdempotent();

    /**
     * Whether the request's body, if it has one, can be written again. Called after each attempt, because a stream is
     * replayable until it is read.
     */
    boolean isReplayable();

    /**
     * Whether only {@linkplain io.rollcall.model.ServiceInstance#secure() secure} instances may receive the request.
     */
    boolean isSecure();

    /**
     * The instance that was {@linkplain io.rollcall.DiscoveredService#choose(RequestContext) chosen} earlier for the
     * first attempt, or null.
     */
    default @Nullable ServiceInstance chosen() {
        return null;
    }

    /**
     * Returns whether retries and hedges must stay with the instance of the first attempt, for example because that
     * instance holds a session. Default: false.
     */
    default boolean isPinned() {
        return false;
    }

    /**
     * An HTTP request whose body, if it has one, can be written again. Routes see its method and path.
     *
     * @param method in capital letters; {@link Idempotency} decides whether the request is idempotent
     * @param url a path, or a whole URL: only secure instances receive a request for https
     */
    static Described http(String method, String url) {
        URI target = URI.create(url);
        return new Described(
                        method + " " + target.getPath(),
                        RequestContext.of(RequestContext.METHOD, method),
                        Idempotency.of(method, null),
                        "https".equalsIgnoreCase(target.getScheme()))
                .and(RequestContext.PATH, target.getRawPath());
    }

    /**
     * Creates a request that does no harm if two instances process it.
     *
     * @param name identifies the request in messages, so it must not contain secrets. If requests with one name fail on
     *     every instance, only those requests lose their retries
     */
    static Described repeatable(String name) {
        return new Described(name, RequestContext.of(RequestContext.NAME, name), true, false);
    }

    /**
     * Creates a request that is not retried if an instance may have processed it.
     *
     * @param name identifies the request, as for {@link #repeatable}
     */
    static Described once(String name) {
        return new Described(name, RequestContext.of(RequestContext.NAME, name), false, false);
    }

    /**
     * A request whose body, if it has one, can be written again. Immutable.
     *
     * @param name for messages, without secrets
     * @since 0.1
     */
    record Described(String name, RequestContext.Attributes context, boolean isIdempotent, boolean isSecure)
            implements CallRequest {

        /** The same request with one more attribute for routes, such as a header. */
        public Described and(String attribute, String value) {
            boolean repeatable = isIdempotent || attribute.equalsIgnoreCase(Idempotency.KEY);
            return new Described(name, context.and(attribute, value), repeatable, isSecure);
        }

        /** The same request with a key for hash strategies and sticky splits. */
        public Described key(String key) {
            return new Described(name, context.key(key), isIdempotent, isSecure);
        }

        @Override
        public boolean isReplayable() {
            return true;
        }

        @Override
        public String toString() {
            return name;
        }
    }
}
