package io.rollcall.spring.cloud.loadbalancer;

import java.util.List;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.aop.framework.autoproxy.AutoProxyUtils;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.cloud.client.discovery.ReactiveDiscoveryClient;

/**
 * Logs a warning at startup about discovery clients whose instances Rollcall does not call. Spring Cloud LoadBalancer
 * asks every discovery client, but Rollcall asks only its registries. This class reads only the types of the beans, so
 * it creates no bean and looks up no service.
 */
class OtherDiscoveryClients implements SmartInitializingSingleton {
    private static final Logger LOG = LoggerFactory.getLogger(OtherDiscoveryClients.class);
    /** Spring Cloud's clients for static instances. Rollcall excludes their services automatically. */
    private static final List<String> SIMPLE_BEANS = List.of("simpleDiscoveryClient", "simpleReactiveDiscoveryClient");
    /** Rollcall's clients, by name, because Spring Cloud Contract's stub runner replaces them with wrappers. */
    private static final List<String> ROLLCALL_BEANS =
            List.of("rollcallDiscoveryClient", "rollcallReactiveDiscoveryClient");
    /** Prefixes of the classes that add no instances. An old starter reads the same registry as Rollcall. */
    private static final List<String> IGNORED_CLASS_PREFIXES = List.of(
            "io.rollcall.spring.cloud.RollcallDiscoveryClient",
            "io.rollcall.spring.cloud.RollcallReactiveDiscoveryClient",
            "org.springframework.cloud.client.discovery.composite.",
            "org.springframework.cloud.netflix.eureka.",
            "org.springframework.cloud.consul.",
            "org.springframework.cloud.zookeeper.",
            "com.alibaba.cloud.nacos.");

    private final ConfigurableListableBeanFactory beans;

    OtherDiscoveryClients(ConfigurableListableBeanFactory beans) {
        this.beans = beans;
    }

    @Override
    public void afterSingletonsInstantiated() {
        List<String> names = findBeanNames();
        if (!names.isEmpty()) {
            LOG.warn(
                    "Services that Rollcall balances get no instances from these discovery client beans: {}. Next: make"
                            + " sure that rollcall.loadbalancer.exclude lists the services of these beans.",
                    String.join(", ", names));
        }
    }

    List<String> findBeanNames() {
        return Stream.of(DiscoveryClient.class, ReactiveDiscoveryClient.class)
                .flatMap(type -> Stream.of(beans.getBeanNamesForType(type, true, false)))
                .filter(name -> !SIMPLE_BEANS.contains(name) && !ROLLCALL_BEANS.contains(name))
                .filter(name -> IGNORED_CLASS_PREFIXES.stream().noneMatch(className(name)::startsWith))
                .toList();
    }

    /** Returns the name of the bean's class. If a lazy bean only declares an interface, returns its factory's class. */
    private String className(String bean) {
        Class<?> type = AutoProxyUtils.determineTargetClass(beans, bean);
        if (type != null && type.isInterface() && beans.containsBeanDefinition(bean)) {
            String factory = beans.getBeanDefinition(bean).getFactoryBeanName();
            type = factory == null ? type : beans.getType(factory);
        }
        return type == null ? "" : type.getName();
    }
}
