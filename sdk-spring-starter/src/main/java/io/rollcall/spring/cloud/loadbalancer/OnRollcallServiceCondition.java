package io.rollcall.spring.cloud.loadbalancer;

import java.util.Set;
import java.util.TreeSet;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.cloud.loadbalancer.support.LoadBalancerClientFactory;
import org.springframework.context.annotation.Condition;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.core.env.Environment;
import org.springframework.core.type.AnnotatedTypeMetadata;

/**
 * A condition that matches in the child context of a service that Rollcall balances. Rollcall does not balance services
 * listed in {@code rollcall.loadbalancer.exclude} or {@code spring.cloud.discovery.client.simple.instances}.
 */
final class OnRollcallServiceCondition implements Condition {
    private static final String EXCLUDE_PROPERTY = "rollcall.loadbalancer.exclude";
    private static final String SIMPLE_INSTANCES_PROPERTY = "spring.cloud.discovery.client.simple.instances";

    @Override
    public boolean matches(ConditionContext context, AnnotatedTypeMetadata metadata) {
        Environment environment = context.getEnvironment();
        String service = LoadBalancerClientFactory.getName(environment);
        return service != null && !excludedServices(Binder.get(environment)).contains(service);
    }

    /** Returns the services that Rollcall does not balance. */
    static Set<String> excludedServices(Binder binder) {
        Set<String> services = new TreeSet<>(String.CASE_INSENSITIVE_ORDER);
        services.add(RollcallLoadBalancerClientFactory.EXCLUDED_TEMPLATE);
        services.addAll(
                binder.bind(EXCLUDE_PROPERTY, Bindable.setOf(String.class)).orElse(Set.of()));
        binder.bind(SIMPLE_INSTANCES_PROPERTY, Bindable.mapOf(String.class, Object.class))
                .ifBound(instances -> services.addAll(instances.keySet()));
        return services;
    }
}
