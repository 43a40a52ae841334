package io.rollcall.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rollcall.mock.MockRegistry;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.aopalliance.intercept.MethodInterceptor;
import org.junit.jupiter.api.Test;
import org.springframework.aop.Advisor;
import org.springframework.aop.support.ComposablePointcut;
import org.springframework.aop.support.DefaultPointcutAdvisor;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.util.ClassUtils;

class AspectsTest {
    private final Set<String> advisedMethods = ConcurrentHashMap.newKeySet();

    @Test
    void registersAndDiscoversWithAnAspectOnEverySpringInterface() {
        try (MockRegistry registry = MockRegistry.start()) {
            try (ConfigurableApplicationContext app = TestApplication.builder("orders", registry.uri())
                    .initializers((GenericApplicationContext context) -> context.registerBean(
                            Advisor.class, this::advisor, bean -> bean.setRole(BeanDefinition.ROLE_INFRASTRUCTURE)))
                    .run()) {
                DiscoveryClient discovery = app.getBean(DiscoveryClient.class);

                await().until(() -> discovery.getInstances("orders").size() == 1);
            }

            assertThat(registry.instances("orders")).isEmpty();
            assertThat(advisedMethods)
                    .contains("RollcallDiscoveryClient.getInstances", "DefaultRollcallRegistration.start");
        }
    }

    private Advisor advisor() {
        ComposablePointcut pointcut =
                new ComposablePointcut((Class<?> type) -> type.getName().startsWith("io.rollcall.")
                        && ClassUtils.getAllInterfacesForClassAsSet(type).stream()
                                .flatMap(directInterface -> Stream.concat(
                                        Stream.of(directInterface), Stream.of(directInterface.getInterfaces())))
                                .anyMatch(supertype -> supertype.getName().startsWith("org.springframework.")));
        return new DefaultPointcutAdvisor(pointcut, (MethodInterceptor) call -> {
            advisedMethods.add(call.getMethod().getDeclaringClass().getSimpleName() + "."
                    + call.getMethod().getName());
            return call.proceed();
        });
    }
}
