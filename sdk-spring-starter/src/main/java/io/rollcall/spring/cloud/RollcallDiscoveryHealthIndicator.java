package io.rollcall.spring.cloud;

import org.springframework.boot.health.contributor.Health;
import org.springframework.cloud.client.discovery.health.DiscoveryHealthIndicator;

/**
 * Part of Spring Cloud's {@code discoveryComposite}: its own part is UNKNOWN until the application is registered, so it
 * stays UNKNOWN in applications that only call others. An outage of the registry changes nothing here, because known
 * instances can still be called.
 */
class RollcallDiscoveryHealthIndicator implements DiscoveryHealthIndicator {
    private final CloudCatalog catalog;

    RollcallDiscoveryHealthIndicator(CloudCatalog catalog) {
        this.catalog = catalog;
    }

    @Override
    public String getName() {
        return "rollcall";
    }

    @Override
    public Health health() {
        return Health.up().withDetail("services", catalog.names().size()).build();
    }
}
