package io.rollcall.spring.health;

import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.StreamSupport;
import org.springframework.boot.actuate.health.CompositeHealthContributor;
import org.springframework.boot.actuate.health.Health;
import org.springframework.boot.actuate.health.HealthContributor;
import org.springframework.boot.actuate.health.HealthContributorRegistry;
import org.springframework.boot.actuate.health.HealthIndicator;
import org.springframework.boot.actuate.health.NamedContributor;
import org.springframework.boot.actuate.health.NamedContributors;
import org.springframework.boot.actuate.health.ReactiveHealthContributorRegistry;
import org.springframework.boot.actuate.health.ReactiveHealthIndicator;

/**
 * Lists health contributors by name. The Spring Boot 3 starter uses this class instead of its Spring Boot 4
 * counterpart.
 */
final class Contributors {
    private Contributors() {}

    static Map<String, HealthContributor> in(HealthContributorRegistry registry) {
        return byName(registry);
    }

    /**
     * Returns the reactive indicators as blocking indicators. Composite reactive contributors are skipped, because
     * Spring Boot 3 has no blocking adapter for them.
     */
    static Map<String, HealthContributor> in(ReactiveHealthContributorRegistry registry) {
        return StreamSupport.stream(registry.spliterator(), false)
                .filter(entry -> entry.getContributor() instanceof ReactiveHealthIndicator)
                .collect(Collectors.toMap(
                        NamedContributor::getName,
                        entry -> toBlocking((ReactiveHealthIndicator) entry.getContributor())));
    }

    private static HealthIndicator toBlocking(ReactiveHealthIndicator indicator) {
        return () -> indicator.health().block();
    }

    static Map<String, HealthContributor> in(CompositeHealthContributor group) {
        return byName(group);
    }

    static Health healthWithoutDetails(HealthIndicator indicator) {
        return indicator.getHealth(false);
    }

    private static Map<String, HealthContributor> byName(NamedContributors<HealthContributor> contributors) {
        return contributors.stream()
                .collect(Collectors.toMap(NamedContributor::getName, NamedContributor::getContributor));
    }
}
