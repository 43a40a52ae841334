package io.rollcall.spring.cloud;

import io.rollcall.Rollcall;
import io.rollcall.spring.autoconfigure.RollcallAutoConfiguration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBooleanProperty;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnSingleCandidate;
import org.springframework.cloud.client.ConditionalOnDiscoveryEnabled;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.context.annotation.Bean;

/**
 * Logs a warning at startup if Spring Cloud is on the class path but Spring Cloud LoadBalancer is not. Without the load
 * balancer, Spring Cloud clients treat a service name as a host name, and the DNS lookup fails.
 */
@AutoConfiguration(after = RollcallAutoConfiguration.class)
@ConditionalOnClass(DiscoveryClient.class)
@ConditionalOnMissingClass("org.springframework.cloud.loadbalancer.support.LoadBalancerClientFactory")
@ConditionalOnSingleCandidate(Rollcall.class)
@ConditionalOnDiscoveryEnabled
@ConditionalOnBooleanProperty(name = "rollcall.loadbalancer.enabled", matchIfMissing = true)
final class RollcallLoadBalancerMissingAutoConfiguration {
    private static final Logger LOG = LoggerFactory.getLogger(RollcallLoadBalancerMissingAutoConfiguration.class);

    @Bean
    SmartInitializingSingleton rollcallLoadBalancerMissing() {
        return () -> LOG.warn("""
                spring-cloud-starter-loadbalancer: not on the class path (expected: present if Spring Cloud is used). \
                @LoadBalanced clients, Feign clients and gateway routes to lb:// cannot be balanced without it. HTTP \
                service groups and @RollcallBalanced clients still work. Next: add to pom.xml

                    <dependency>
                      <groupId>org.springframework.cloud</groupId>
                      <artifactId>spring-cloud-starter-loadbalancer</artifactId>
                    </dependency>

                or to build.gradle

                    implementation("org.springframework.cloud:spring-cloud-starter-loadbalancer")

                or set rollcall.loadbalancer.enabled=false to disable this warning.""");
    }
}
