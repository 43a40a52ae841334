package io.rollcall.spring;

import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.autoconfigure.service.connection.ConnectionDetails;
import org.springframework.boot.ssl.SslBundle;

/**
 * The details required to connect to the registry. If a bean of this type exists, Rollcall ignores
 * {@code rollcall.registry}, the credential properties, {@code rollcall.tls.*}, {@code rollcall.fallback},
 * {@code rollcall.also-register-in} and {@code rollcall.also-discover-from}. The bean's values also replace those of a
 * {@link RollcallBuilderCustomizer}. Such a bean is useful in tests that start a registry.
 *
 * <pre>{@code
 * @Bean
 * RollcallConnectionDetails registry(ConsulContainer consul) {
 *     return () -> List.of("consul://" + consul.getHost() + ":" + consul.getMappedPort(8500));
 * }
 * }</pre>
 *
 * @since 0.1
 */
@FunctionalInterface
public interface RollcallConnectionDetails extends ConnectionDetails {

    /** Returns the endpoint URLs of the registry. The list must contain at least one URL. */
    List<String> registry();

    /** Returns the bearer token for the registry, or null if no token is needed. */
    default @Nullable String token() {
        return null;
    }

    /** Returns the SSL bundle for registry connections, or null to use the JVM's default TLS settings. */
    default @Nullable SslBundle sslBundle() {
        return null;
    }
}
