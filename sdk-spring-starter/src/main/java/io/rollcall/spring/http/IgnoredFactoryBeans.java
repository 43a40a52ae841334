package io.rollcall.spring.http;

import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.http.client.ClientHttpRequestFactoryBuilder;
import org.springframework.boot.http.client.autoconfigure.ClientHttpRequestFactoryBuilderCustomizer;

/**
 * Finds the beans with which the application configures Spring Boot's request factory. That factory gets only the calls
 * to external hosts, because the calls to services would otherwise go through its proxy. This class is thread-safe.
 */
final class IgnoredFactoryBeans {
    private final ConfigurableListableBeanFactory beans;
    private final AtomicBoolean checked = new AtomicBoolean();

    IgnoredFactoryBeans(ConfigurableListableBeanFactory beans) {
        this.beans = beans;
    }

    List<String> names() {
        return Stream.of(ClientHttpRequestFactoryBuilder.class, ClientHttpRequestFactoryBuilderCustomizer.class)
                .flatMap(type -> Stream.of(beans.getBeanNamesForType(type, true, false)))
                .filter(name -> !isFromSpring(name))
                .toList();
    }

    void warnOnce() {
        if (!checked.getAndSet(true) && !names().isEmpty()) {
            LoggerFactory.getLogger(IgnoredFactoryBeans.class).warn("""
                    Rollcall's built-in RestClient ignores the beans {} in calls to services. Next: set the services' \
                    timeouts and certificates with rollcall.defaults.timeout and rollcall.service-tls.bundle.""", names());
        }
    }

    private boolean isFromSpring(String name) {
        return beans.containsBeanDefinition(name)
                && String.valueOf(beans.getBeanDefinition(name).getFactoryBeanName())
                        .startsWith("org.springframework.");
    }
}
