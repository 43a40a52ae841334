package io.rollcall.spring.cloud.gateway;

import java.time.Duration;
import java.util.List;
import org.springframework.boot.web.server.autoconfigure.ServerProperties;
import org.springframework.cloud.gateway.config.HttpClientCustomizer;
import org.springframework.cloud.gateway.config.HttpClientFactory;
import org.springframework.cloud.gateway.config.HttpClientProperties;
import org.springframework.cloud.gateway.config.HttpClientSslConfigurer;
import reactor.netty.resources.ConnectionProvider;

/**
 * Creates Gateway's HTTP client, and lets Reactor Netty remove its empty connection pools. By default, Reactor Netty
 * keeps a pool and one request for every address that it has ever called. Disposing of a pool when its instance leaves
 * would abort running HTTP/2 streams. This class is used only during startup.
 *
 * <p>With Reactor Netty 1.3.9, a request that arrives just as its pool is removed can fail.
 */
class EvictingHttpClientFactory extends HttpClientFactory {
    private static final Duration CHECK_INTERVAL = Duration.ofSeconds(30);
    /** A request can fail if it arrives just as its pool is removed. A long timeout makes that unlikely. */
    private static final Duration POOL_IDLE_TIMEOUT = Duration.ofMinutes(10);

    EvictingHttpClientFactory(
            HttpClientProperties properties,
            ServerProperties serverProperties,
            HttpClientSslConfigurer sslConfigurer,
            List<HttpClientCustomizer> customizers) {
        super(properties, serverProperties, sslConfigurer, customizers);
    }

    @Override
    protected ConnectionProvider buildConnectionProvider(HttpClientProperties properties) {
        ConnectionProvider provider = super.buildConnectionProvider(properties);
        ConnectionProvider.Builder builder = provider.mutate();
        if (builder == null) {
            return provider; // Pooling is disabled.
        }
        if (properties.getPool().getEvictionInterval().isZero()) {
            // Without eviction, a closed connection stays in its pool, and the pool never becomes empty.
            builder.evictInBackground(CHECK_INTERVAL);
        }
        return builder.disposeInactivePoolsInBackground(CHECK_INTERVAL, POOL_IDLE_TIMEOUT)
                .build();
    }
}
