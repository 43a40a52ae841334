package io.rollcall.spring.cloud;

import io.rollcall.Rollcall;
import io.rollcall.spring.RollcallRegistration;
import io.rollcall.spring.autoconfigure.RollcallAutoConfiguration;
import io.rollcall.spring.autoconfigure.RollcallRegistrationAutoConfiguration;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBooleanProperty;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnSingleCandidate;
import org.springframework.cloud.client.serviceregistry.AutoServiceRegistrationAutoConfiguration;
import org.springframework.cloud.client.serviceregistry.Registration;
import org.springframework.cloud.client.serviceregistry.RegistrationLifecycle;
import org.springframework.cloud.client.serviceregistry.ServiceRegistry;
import org.springframework.cloud.client.serviceregistry.ServiceRegistryAutoConfiguration;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Primary;

/**
 * Configures a Spring Cloud {@link ServiceRegistry} and {@link Registration} that are backed by Rollcall.
 *
 * <p>This configuration backs off if another registry's starter provides a {@link Registration}, as happens during a
 * migration. Rollcall still registers the application in that case. If this configuration applies, Rollcall's
 * {@link ServiceRegistry} is the primary bean, because other implementations cannot handle Rollcall's
 * {@link Registration}.
 */
@AutoConfiguration(
        after = {
            RollcallAutoConfiguration.class,
            RollcallRegistrationAutoConfiguration.class,
            // The classes in afterName need this class, but do not declare that dependency.
            AutoServiceRegistrationAutoConfiguration.class
        },
        afterName = {
            "org.springframework.cloud.consul.serviceregistry.ConsulAutoServiceRegistrationAutoConfiguration",
            "org.springframework.cloud.consul.serviceregistry.ConsulServiceRegistryAutoConfiguration",
            "org.springframework.cloud.netflix.eureka.EurekaClientAutoConfiguration",
            "org.springframework.cloud.zookeeper.serviceregistry.ZookeeperAutoServiceRegistrationAutoConfiguration",
            "org.springframework.cloud.zookeeper.serviceregistry.ZookeeperServiceRegistryAutoConfiguration",
            "com.alibaba.cloud.nacos.registry.NacosServiceRegistryAutoConfiguration"
        },
        before = ServiceRegistryAutoConfiguration.class)
@ConditionalOnClass(ServiceRegistry.class)
@ConditionalOnSingleCandidate(Rollcall.class)
@ConditionalOnMissingBean(Registration.class)
@ConditionalOnBooleanProperty(
        name = {"spring.cloud.discovery.enabled", "spring.cloud.service-registry.enabled"},
        matchIfMissing = true)
final class RollcallServiceRegistryAutoConfiguration {

    @Bean
    @Primary
    RollcallServiceRegistry rollcallServiceRegistry(
            Rollcall rollcall, ObjectProvider<RollcallRegistration> registration) {
        return new RollcallServiceRegistry(rollcall, registration);
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnBean(RollcallRegistration.class)
    static class OwnRegistrationConfiguration {

        @Bean
        ApplicationCloudRegistration rollcallCloudRegistration(RollcallRegistration registration) {
            return new ApplicationCloudRegistration(registration);
        }

        @Bean
        CloudRegistrationEvents rollcallRegistrationEvents(
                ApplicationCloudRegistration registration,
                ApplicationEventPublisher events,
                ObjectProvider<RegistrationLifecycle<?>> lifecycles) {
            return new CloudRegistrationEvents(registration, events, lifecycles);
        }
    }
}
