package io.rollcall.spring.health;

import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.health.contributor.CompositeHealthContributor;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthContributor;
import org.springframework.boot.health.contributor.HealthContributors;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.boot.health.registry.HealthContributorRegistry;
import org.springframework.boot.health.registry.ReactiveHealthContributorRegistry;

/**
 * Lists health contributors by name. This class isolates the health APIs that differ between Spring Boot versions. The
 * Spring Boot 3 starter has its own version of this class.
 */
final class Contributors {
    private Contributors() {}

    static Map<String, HealthContributor> in(HealthContributorRegistry registry) {
        return byName(registry);
    }

    static Map<String, HealthContributor> in(ReactiveHealthContributorRegistry registry) {
        return byName(registry.asHealthContributors());
    }

    static Map<String, HealthContributor> in(CompositeHealthContributor group) {
        return byName(group);
    }

    /** Returns the indicator's health without details, or null if the indicator returns null. */
    static @Nullable Health healthWithoutDetails(HealthIndicator indicator) {
        return indicator.health(false);
    }

    private static Map<String, HealthContributor> byName(HealthContributors contributors) {
        return contributors.stream()
                .collect(Collectors.toMap(HealthContributors.Entry::name, HealthContributors.Entry::contributor));
    }
}
