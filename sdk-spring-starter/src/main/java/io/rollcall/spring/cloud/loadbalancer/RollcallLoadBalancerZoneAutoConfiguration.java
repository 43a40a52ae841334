package io.rollcall.spring.cloud.loadbalancer;

import io.rollcall.Rollcall;
import io.rollcall.spring.autoconfigure.RollcallAutoConfiguration;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnSingleCandidate;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.cloud.loadbalancer.config.LoadBalancerAutoConfiguration;
import org.springframework.cloud.loadbalancer.config.LoadBalancerZoneConfig;
import org.springframework.context.annotation.Bean;
import org.springframework.core.env.Environment;

/**
 * Gives Spring Cloud LoadBalancer the caller's zone, as Eureka's starter does. Spring Cloud needs the zone for the
 * services that Rollcall does not balance, so this configuration also applies if {@code rollcall.loadbalancer.enabled}
 * is false.
 */
@AutoConfiguration(after = RollcallAutoConfiguration.class, before = LoadBalancerAutoConfiguration.class)
@ConditionalOnClass(LoadBalancerZoneConfig.class)
@ConditionalOnSingleCandidate(Rollcall.class)
final class RollcallLoadBalancerZoneAutoConfiguration {

    @Bean
    @ConditionalOnMissingBean
    LoadBalancerZoneConfig rollcallLoadBalancerZoneConfig(Environment environment) {
        return new LoadBalancerZoneConfig(ZonePreference.zone(Binder.get(environment)));
    }
}
