package io.rollcall.spring;

import io.rollcall.registration.RegistrationOptions;

/**
 * A callback for customizing the options of this application's registration, such as its health checks. Declare an
 * implementation as a bean. Customizers run in bean order each time the application registers.
 *
 * <pre>{@code
 * @Bean
 * RegistrationOptionsCustomizer warm(Cache cache) {
 *     return options -> options.healthCheck("cache", HealthCheck.isTrue(cache::isWarm));
 * }
 * }</pre>
 *
 * @since 0.1
 */
@FunctionalInterface
public interface RegistrationOptionsCustomizer {

    /** Customizes the registration options. */
    void customize(RegistrationOptions.Builder options);
}
