package io.rollcall.spring.cloud.loadbalancer;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.Environment;

/** Logs a warning at startup about Spring Cloud LoadBalancer properties that Rollcall ignores. */
class IgnoredSettings implements SmartInitializingSingleton {
    private static final Logger LOG = LoggerFactory.getLogger(IgnoredSettings.class);
    private static final String PREFIX = "spring.cloud.loadbalancer.";

    private final Environment environment;

    IgnoredSettings(Environment environment) {
        this.environment = environment;
    }

    @Override
    public void afterSingletonsInstantiated() {
        List<String> ignored = ignored();
        if (!ignored.isEmpty()) {
            LOG.warn(
                    "These properties have no effect on services that Rollcall balances: {}. Next: replace them with"
                            + " Rollcall policies as described in docs/integrations/spring-cloud.md,"
                            + " or list the services in rollcall.loadbalancer.exclude.",
                    String.join(", ", ignored));
        }
    }

    List<String> ignored() {
        Binder binder = Binder.get(environment);
        List<String> ignored = new ArrayList<>();
        for (String name : List.of("configurations", "zone")) {
            binder.bind(PREFIX + name, String.class).ifBound(value -> ignored.add(PREFIX + name + "=" + value));
        }
        for (String name : List.of("retry", "health-check", "cache", "subset", "api-version")) {
            binder.bind(PREFIX + name, Bindable.mapOf(String.class, Object.class))
                    .orElse(Map.of())
                    .keySet()
                    .forEach(key -> ignored.add(PREFIX + name + "." + key));
        }
        return ignored;
    }
}
