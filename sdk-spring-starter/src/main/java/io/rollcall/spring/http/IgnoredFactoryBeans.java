package io.rollcall.spring.http;

import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.http.client.ClientHttpRequestFactoryBuilder;
import org.springframework.boot.http.client.autoconfigure.ClientHttpRequestFactoryBuilderCustomizer;

/**
 * Warns if the application configures Spring Boot's request factory, which the built-in client does not use. Using that
 * factory would send the calls to services through its proxy. This class is thread-safe.
 */
final class IgnoredFactoryBeans {
    private final ConfigurableListableBeanFactory beans;
    private final AtomicBoolean checked = new AtomicBoolean();

    IgnoredFactoryBeans(ConfigurableListableBeanFactory beans) {
        this.beans = beans;
    }

    void warnOnce() {
        if (checked.getAndSet(true)) {
            return;
        }
        List<String> names = Stream.of(
                        ClientHttpRequestFactoryBuilder.class, ClientHttpRequestFactoryBuilderCustomizer.class)
                .flatMap(type -> Stream.of(beans.getBeanNamesForType(type, true, false)))
                .filter(name -> !isFromSpring(name))
                .toList();
        if (!names.isEmpty()) {
            LoggerFactory.getLogger(IgnoredFactoryBeans.class).warn("""
                    Rollcall's built-in RestClient ignores the beans {}, also for external hosts, so their timeouts, \
                    proxy and TLS settings do not apply. Next: use Spring Boot's HTTP client properties, or inject the \
                    ClientHttpRequestFactoryBuilder and call requestFactory(factoryBuilder.build(settings)) on the \
                    balanced builder. A proxy of that factory then also gets the calls to services.""", names);
        }
    }

    private boolean isFromSpring(String name) {
        return beans.containsBeanDefinition(name)
                && String.valueOf(beans.getBeanDefinition(name).getFactoryBeanName())
                        .startsWith("org.springframework.");
    }
}
