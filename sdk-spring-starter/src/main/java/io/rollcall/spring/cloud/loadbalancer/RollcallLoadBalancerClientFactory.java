package io.rollcall.spring.cloud.loadbalancer;

import java.util.Map;
import java.util.Objects;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.cloud.client.loadbalancer.LoadBalancerClientsProperties;
import org.springframework.cloud.loadbalancer.support.LoadBalancerClientFactory;
import org.springframework.context.ApplicationContextInitializer;
import org.springframework.context.support.GenericApplicationContext;

/**
 * Creates the context of each service, also in an application that was built ahead of time. Spring Cloud then has
 * contexts only for the services that {@code @LoadBalancerClient} names, since no other name was known. Here two more
 * were generated, and every other service gets one of them.
 */
class RollcallLoadBalancerClientFactory extends LoadBalancerClientFactory {
    /** Stands for every service that Rollcall balances. */
    static final String ANY = "any";
    /** Stands for every service that Spring Cloud still balances. */
    static final String ANY_EXCLUDED = "any-excluded";

    private final LoadBalancerClientsProperties properties;
    private final Map<String, Object> generated;

    /** @param generated what sets up the context of a service, by name; none unless built ahead of time */
    RollcallLoadBalancerClientFactory(LoadBalancerClientsProperties properties, Map<String, Object> generated) {
        super(properties);
        this.properties = properties;
        this.generated = generated;
    }

    @Override
    public LoadBalancerClientFactory withApplicationContextInitializers(Map<String, Object> generated) {
        return new RollcallLoadBalancerClientFactory(properties, generated);
    }

    @Override
    @SuppressWarnings("unchecked") // Spring's generated code has them as objects.
    public void registerBeans(String name, GenericApplicationContext context) {
        if (generated.isEmpty()) {
            super.registerBeans(name, context);
            return;
        }
        Binder binder = Binder.get(getParent().getEnvironment());
        String any = OnServiceOfRollcall.excluded(binder).contains(name) ? ANY_EXCLUDED : ANY;
        Object initializer = Objects.requireNonNull(generated.getOrDefault(name, generated.get(any)));
        ((ApplicationContextInitializer<GenericApplicationContext>) initializer).initialize(context);
    }
}
