package io.rollcall.spring;

import io.rollcall.Rollcall;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnSingleCandidate;
import org.springframework.cloud.context.environment.EnvironmentChangeEvent;
import org.springframework.context.annotation.Bean;
import org.springframework.core.env.ConfigurableEnvironment;

/**
 * Applies changed properties when Spring Cloud refreshes the environment, for example after a call to {@code
 * /actuator/refresh}.
 */
@AutoConfiguration(after = {RollcallAutoConfiguration.class, RollcallRegistrationAutoConfiguration.class})
@ConditionalOnClass(EnvironmentChangeEvent.class)
@ConditionalOnSingleCandidate(Rollcall.class)
@ConditionalOnBean(RollcallPolicies.class)
final class RollcallRefreshAutoConfiguration {

    @Bean
    SettingsRefresh rollcallSettingsRefresh(
            ConfigurableEnvironment environment,
            RollcallProperties properties,
            RollcallPolicies policies,
            ObjectProvider<OwnInstance> own,
            ObjectProvider<RollcallRegistration> registration) {
        return new SettingsRefresh(
                environment, properties, policies, own.getIfAvailable(), registration.getIfAvailable());
    }
}
