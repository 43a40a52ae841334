package io.rollcall.call;

import io.rollcall.model.Experimental;
import io.rollcall.http.RollcallHeaders;
import io.rollcall.internal.call.Idempotency;
import io.rollcall.model.RequestContext;
import io.rollcall.model.ServiceInstance;
import java.net.URI;
import org.jspecify.annotations.Nullable;

/**
 * The properties of a request that determine which instances may receive it and whether it may be retried. For example:
 *
 * <pre>{@code
 * CallRequest.http("GET", "/users/42").and("x-canary", "true")
 * CallRequest.repeatable("GET cart").key(cartId)
 * CallRequest.once("INCR visits")
 * }</pre>
 *
 * <p>An adapter for a client can implement this interface as a view of the client's request. Rollcall uses
 * {@code toString()} to identify the request in messages, as in {@code GET http://user-service/users/42}. That string
 * must not contain secrets.
 *
 * @since 0.1
 */
public interface CallRequest {

    /**
     * Returns the attributes and the hash key that routes and hash strategies use. The result must not change during
     * the call.
     */
    RequestContext context();

    /**
     * Returns whether the request is idempotent. For HTTP requests, use {@link io.rollcall.internal.call.Idempotency} to decide.
     */
    boolean isIdempotent();

    /**
     * Returns true if the request has no body or its body can be replayed. Rollcall calls this method after each
     * attempt, because a streamed body stops being replayable once it has been read.
     */
    boolean isReplayable();

    /**
     * Returns whether only {@linkplain io.rollcall.model.ServiceInstance#secure() secure} instances may receive the
     * request.
     */
    boolean isSecure();

    /**
     * Returns the instance that was already {@linkplain io.rollcall.DiscoveredService#choose(RequestContext) chosen}
     * for the first attempt, or null to let the load balancer choose. The default is null.
     */
    @Experimental
    default @Nullable ServiceInstance chosen() {
        return null;
    }

    /**
     * Returns whether retries and hedged attempts must use the same instance as the first attempt. For example, that
     * instance may hold a session. The default is false.
     */
    @Experimental
    default boolean isPinned() {
        return false;
    }

    /**
     * Creates an HTTP request with a replayable body or no body. Routes can match its method and path.
     *
     * @param method the HTTP method in upper case; {@link Idempotency} determines whether the request is idempotent
     * @param url a path or an absolute URL; a request for an https URL is sent only to secure instances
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
     * Creates an idempotent request, which Rollcall may retry even if an instance has already processed it.
     *
     * @param name identifies the request in messages, and must not contain secrets. If requests with this name fail on
     *     every instance, Rollcall suspends their retries but still retries other requests.
     */
    static Described repeatable(String name) {
        return new Described(name, RequestContext.of(RequestContext.NAME, name), true, false);
    }

    /**
     * Creates a request that is not retried if an instance may have processed it.
     *
     * @param name identifies the request in messages, and must not contain secrets
     */
    static Described once(String name) {
        return new Described(name, RequestContext.of(RequestContext.NAME, name), false, false);
    }

    /**
     * An immutable request with a replayable body or no body.
     *
     * @param name identifies the request in messages, and must not contain secrets
     * @since 0.1
     */
    record Described(String name, RequestContext.Attributes context, boolean isIdempotent, boolean isSecure)
            implements CallRequest {

        /**
         * Returns a copy of this request with an additional routing attribute, such as a header. Adding the
         * {@value RollcallHeaders#IDEMPOTENCY_KEY} header makes the request idempotent.
         */
        public Described and(String attribute, String value) {
            boolean repeatable = isIdempotent || attribute.equalsIgnoreCase(RollcallHeaders.IDEMPOTENCY_KEY);
            return new Described(name, context.and(attribute, value), repeatable, isSecure);
        }

        /** Returns a copy of this request with the given key for hash strategies and sticky traffic splits. */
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
