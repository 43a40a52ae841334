package io.rollcall.spring.cloud.gateway;

import static org.springframework.cloud.gateway.support.ServerWebExchangeUtils.CLIENT_RESPONSE_ATTR;

import io.rollcall.spring.cloud.gateway.LateResponseFilter.LateResponseException;
import io.rollcall.spring.internal.call.SpringAttempt;
import java.util.AbstractMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentMap;
import org.jspecify.annotations.Nullable;
import org.springframework.cloud.gateway.support.TimeoutException;
import org.springframework.web.server.ServerWebExchange;
import org.springframework.web.server.ServerWebExchangeDecorator;
import reactor.netty.Connection;

/**
 * The exchange of one attempt, which decides between the instance's response and a timeout. All attempts share the
 * gateway's response, so an attempt that has timed out must not write to it.
 *
 * <p>Gateway has no callback before it copies the status and the headers. But it first stores the instance's response
 * in an attribute, so this class intercepts that write.
 *
 * <p><em>Concurrency:</em> thread-safe. This object's monitor guards its flags.
 */
final class AttemptExchange extends ServerWebExchangeDecorator {
    private final SpringAttempt attempt;
    private final Map<String, Object> attributes;
    private boolean responded;
    private boolean timedOut;

    AttemptExchange(ServerWebExchange exchange, SpringAttempt attempt) {
        super(exchange);
        this.attempt = attempt;
        this.attributes = new Attributes(exchange.getAttributes());
    }

    @Override
    public Map<String, Object> getAttributes() {
        return attributes;
    }

    /** Records whether Gateway's {@code response-timeout} has expired. Rollcall cannot stop that timer. */
    synchronized void onFailure(Throwable failure) {
        timedOut = failure.getCause() instanceof TimeoutException;
    }

    /** Returns whether the attempt timed out while another thread may have been copying the response headers. */
    synchronized boolean mayStillWrite() {
        return responded && timedOut;
    }

    private synchronized boolean acceptResponse() {
        boolean inTime = !timedOut && attempt.stopTimer();
        responded |= inTime;
        return inTime;
    }

    /** A view of the shared attributes. Operations such as {@code computeIfAbsent} stay atomic. */
    private final class Attributes extends AbstractMap<String, Object> implements ConcurrentMap<String, Object> {
        private final Map<String, Object> delegate;

        Attributes(Map<String, Object> delegate) {
            this.delegate = delegate;
        }

        @Override
        public @Nullable Object put(String name, Object value) {
            if (name.equals(CLIENT_RESPONSE_ATTR) && !acceptResponse()) {
                if (value instanceof Connection connection) {
                    connection.dispose();
                }
                throw new LateResponseException();
            }
            return delegate.put(name, value);
        }

        @Override
        public @Nullable Object get(Object name) {
            return delegate.get(name);
        }

        @Override
        public @Nullable Object putIfAbsent(String name, Object value) {
            return delegate.putIfAbsent(name, value);
        }

        @Override
        public @Nullable Object remove(Object name) {
            return delegate.remove(name);
        }

        @Override
        public boolean remove(Object name, Object value) {
            return delegate.remove(name, value);
        }

        @Override
        public @Nullable Object replace(String name, Object value) {
            return delegate.replace(name, value);
        }

        @Override
        public boolean replace(String name, Object expected, Object value) {
            return delegate.replace(name, expected, value);
        }

        @Override
        public Set<Entry<String, Object>> entrySet() {
            return delegate.entrySet();
        }
    }
}
