package io.rollcall.spring.cloud;

import io.rollcall.Rollcall;
import io.rollcall.spring.InvalidSettingException;
import io.rollcall.spring.RollcallProperties;
import java.time.Duration;
import org.springframework.cloud.client.actuator.HasFeatures;
import org.springframework.cloud.client.actuator.NamedFeature;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** Declares the beans that the blocking and reactive discovery clients share. */
@Configuration(proxyBeanMethods = false)
class CatalogConfiguration {

    @Bean
    CloudCatalog rollcallCatalog(Rollcall rollcall, RollcallProperties properties) {
        return new CloudCatalog(
                rollcall, !properties.discovery().catalogInterval().isZero());
    }

    @Bean
    CatalogWatch rollcallCatalogWatch(
            CloudCatalog catalog, ApplicationEventPublisher events, RollcallProperties properties) {
        Duration interval = properties.discovery().catalogInterval();
        if (interval.isNegative()) {
            throw new InvalidSettingException(
                    "rollcall.discovery.catalog-interval",
                    interval + " (expected: >= 0)",
                    "Correct rollcall.discovery.catalog-interval. Use 0s to disable polling.");
        }
        return new CatalogWatch(catalog, events, interval);
    }

    @Bean
    HasFeatures rollcallFeatures() {
        return HasFeatures.namedFeatures(
                new NamedFeature("Rollcall discovery", DiscoveryClient.class),
                new NamedFeature("Rollcall registration", io.rollcall.spring.RollcallRegistration.class));
    }
}
