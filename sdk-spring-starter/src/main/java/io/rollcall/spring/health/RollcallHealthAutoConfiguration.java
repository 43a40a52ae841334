package io.rollcall.spring.health;

import io.rollcall.Rollcall;
import io.rollcall.spring.RollcallRegistration;
import io.rollcall.spring.autoconfigure.RollcallAutoConfiguration;
import io.rollcall.spring.autoconfigure.RollcallRegistrationAutoConfiguration;
import io.rollcall.spring.internal.registration.RegistryCheck;
import io.rollcall.spring.internal.registration.RegistryCheckConfiguration;
import java.util.Optional;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnSingleCandidate;
import org.springframework.boot.health.autoconfigure.contributor.ConditionalOnEnabledHealthIndicator;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;

/**
 * Configures the {@code rollcall} health indicator. Set {@code management.health.rollcall.enabled=false} to disable the
 * indicator.
 */
@AutoConfiguration(after = {RollcallAutoConfiguration.class, RollcallRegistrationAutoConfiguration.class})
@ConditionalOnClass(HealthIndicator.class)
@ConditionalOnSingleCandidate(Rollcall.class)
@ConditionalOnEnabledHealthIndicator("rollcall")
@Import(RegistryCheckConfiguration.class)
final class RollcallHealthAutoConfiguration {

    @Bean
    @ConditionalOnMissingBean(name = "rollcallHealthIndicator")
    RollcallHealthIndicator rollcallHealthIndicator(
            Rollcall rollcall, Optional<RollcallRegistration> registration, RegistryCheck registryCheck) {
        return new RollcallHealthIndicator(rollcall, registration, registryCheck);
    }
}
