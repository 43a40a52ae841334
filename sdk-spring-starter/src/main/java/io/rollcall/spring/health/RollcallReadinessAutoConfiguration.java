package io.rollcall.spring.health;

import io.rollcall.InternalRollcall;
import io.rollcall.Rollcall;
import io.rollcall.spring.RollcallRegistration;
import io.rollcall.spring.autoconfigure.RollcallRegistrationAutoConfiguration;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.actuate.endpoint.web.AdditionalPathsMapper;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnSingleCandidate;
import org.springframework.boot.health.actuate.endpoint.HealthEndpointGroupsPostProcessor;
import org.springframework.context.annotation.Bean;

/** Delays the readiness group. It follows the auto-configuration that creates the group in Spring Boot 4 and 3.5. */
@AutoConfiguration(
        after = RollcallRegistrationAutoConfiguration.class,
        afterName = {
            "org.springframework.boot.health.autoconfigure.actuate.endpoint.AvailabilityProbesAutoConfiguration",
            "org.springframework.boot.actuate.autoconfigure.availability.AvailabilityProbesAutoConfiguration"
        })
@ConditionalOnClass({HealthEndpointGroupsPostProcessor.class, AdditionalPathsMapper.class})
@ConditionalOnSingleCandidate(Rollcall.class)
final class RollcallReadinessAutoConfiguration {

    /** Asks about the cache only once the application has registered, because an earlier answer would end the wait. */
    @Bean
    HealthEndpointGroupsPostProcessor rollcallReadinessGroup(
            ObjectProvider<RollcallRegistration> registration, ObjectProvider<Rollcall> rollcall) {
        return groups -> new DelayedReadinessGroups(groups, () -> {
            boolean hasRegistered =
                    registration.stream().anyMatch(bean -> bean.current().isPresent());
            return InternalRollcall.holdBackProbe(rollcall.getObject(), hasRegistered);
        });
    }
}
