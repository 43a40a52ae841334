package io.rollcall.spring.cloud.loadbalancer;

import io.rollcall.spring.RollcallProperties;
import io.rollcall.spring.internal.call.BalancedServices;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.cloud.loadbalancer.config.LoadBalancerAutoConfiguration;
import org.springframework.cloud.loadbalancer.support.LoadBalancerClientFactory;
import org.springframework.context.annotation.Bean;

/** Logs a warning at startup if a TLS name is expected, but Spring Cloud LoadBalancer runs without Rollcall. */
@AutoConfiguration(after = {RollcallLoadBalancerAutoConfiguration.class, LoadBalancerAutoConfiguration.class})
@ConditionalOnClass(LoadBalancerClientFactory.class)
@ConditionalOnBean({RollcallProperties.class, LoadBalancerClientFactory.class})
@ConditionalOnMissingBean(BalancedServices.class)
final class RollcallLoadBalancerDisabledAutoConfiguration {
    private static final Logger LOG = LoggerFactory.getLogger(RollcallLoadBalancerDisabledAutoConfiguration.class);

    @Bean
    SmartInitializingSingleton rollcallIgnoredTlsNames(RollcallProperties properties) {
        RollcallProperties.ServiceTls tls = properties.serviceTls();
        return () -> {
            if (tls.expectedName() != null || !tls.expectedNames().isEmpty()) {
                LOG.warn("""
                        rollcall.service-tls: Spring Cloud LoadBalancer runs without Rollcall, and ignores expected TLS names. \
                        @LoadBalanced clients, Feign clients and gateways may call instances without TLS. Next: check \
                        rollcall.loadbalancer.enabled and spring.cloud.discovery.enabled; see docs/guides/tls.md.""");
            }
        };
    }
}
