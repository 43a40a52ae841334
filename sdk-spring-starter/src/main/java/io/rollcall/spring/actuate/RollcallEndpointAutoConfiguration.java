package io.rollcall.spring.actuate;

import io.rollcall.Rollcall;
import io.rollcall.spring.autoconfigure.RollcallAutoConfiguration;
import io.rollcall.spring.internal.config.PolicyManager;
import io.rollcall.spring.internal.registration.RegistryCheck;
import io.rollcall.spring.internal.registration.RegistryCheckConfiguration;
import java.util.regex.Pattern;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.actuate.autoconfigure.endpoint.condition.ConditionalOnAvailableEndpoint;
import org.springframework.boot.actuate.autoconfigure.info.ConditionalOnEnabledInfoContributor;
import org.springframework.boot.actuate.endpoint.SanitizingFunction;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnSingleCandidate;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;

/**
 * Configures the {@code /actuator/rollcall} endpoint and adds registration details to {@code /actuator/info}. Set
 * {@code management.info.rollcall.enabled=false} to omit the registration details.
 */
@AutoConfiguration(after = RollcallAutoConfiguration.class)
@ConditionalOnClass(ConditionalOnAvailableEndpoint.class)
@ConditionalOnSingleCandidate(Rollcall.class)
@Import(RegistryCheckConfiguration.class)
final class RollcallEndpointAutoConfiguration {
    /**
     * Matches a {@code key=value} string that contains a secret. Either the key names a credential, or the value is a
     * URL with user info or a token.
     */
    private static final Pattern SECRETS =
            Pattern.compile("(?is)^rollcall[._](token=|password=|[^=]*=.*(//[^/]*@|[?&]token=))");

    @Bean
    @ConditionalOnMissingBean
    @ConditionalOnAvailableEndpoint(endpoint = RollcallEndpoint.class)
    RollcallEndpoint rollcallEndpoint(Rollcall rollcall, ObjectProvider<PolicyManager> policies) {
        return new RollcallEndpoint(rollcall, policies.getIfAvailable());
    }

    /** Masks secrets in the Actuator endpoints that show properties. */
    @Bean
    static SanitizingFunction rollcallSecrets() {
        return data ->
                SECRETS.matcher(data.getLowerCaseKey() + "=" + data.getValue()).find()
                        ? data.withSanitizedValue()
                        : data;
    }

    @Bean
    @ConditionalOnEnabledInfoContributor("rollcall")
    RollcallInfoContributor rollcallInfoContributor(Rollcall rollcall, RegistryCheck registryCheck) {
        return new RollcallInfoContributor(rollcall, registryCheck);
    }
}
