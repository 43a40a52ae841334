package io.rollcall.grpc.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.grpc.BindableService;
import io.rollcall.grpc.GreeterServer;
import io.rollcall.mock.MockRegistry;
import io.rollcall.spring.RollcallRegistration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.event.SimpleApplicationEventMulticaster;
import org.springframework.grpc.server.lifecycle.GrpcServerLifecycle;
import org.springframework.grpc.server.lifecycle.GrpcServerTerminatedEvent;

class GrpcServerRegistrationTest {
    @AutoClose
    private final MockRegistry registry = MockRegistry.start();

    private ConfigurableApplicationContext start(String... properties) {
        return builder(properties).run();
    }

    private SpringApplicationBuilder builder(String... properties) {
        return new SpringApplicationBuilder(Greeter.class)
                .properties(
                        "spring.application.name=greeter",
                        "spring.grpc.server.port=0",
                        "server.port=0",
                        "rollcall.registry=" + registry.uri(),
                        "rollcall.request-timeout=1m",
                        "rollcall.instance.host=127.0.0.1")
                .properties(properties);
    }

    @Test
    @Tag("extended")
    void registersGrpcPortAsMetadataIfWebServerExists() {
        try (ConfigurableApplicationContext context = start()) {
            int port = context.getBean(GrpcServerLifecycle.class).getPort();

            await().until(() -> registry.instances("greeter").size() == 1);

            assertThat(context.getBean(RollcallRegistration.class).instance()).hasValueSatisfying(instance -> {
                assertThat(instance.port("grpc")).isEqualTo(port);
                assertThat(instance.port()).isNotEqualTo(port);
            });
        }
    }

    @Test
    @Tag("extended")
    void propagatesDeadlinesUnlessDisabled() {
        try (ConfigurableApplicationContext context = start()) {
            assertThat(context.containsBean("rollcallGrpcDeadlines")).isTrue();
        }
        try (ConfigurableApplicationContext context = start("rollcall.server.deadlines=false")) {
            assertThat(context.containsBean("rollcallGrpcDeadlines")).isFalse();
        }
    }

    @Test
    @Tag("extended")
    void deregistersBeforeServerTerminates() {
        List<Integer> instanceCounts = new CopyOnWriteArrayList<>();
        ConfigurableApplicationContext context = start("spring.main.web-application-type=none");
        await().until(() -> registry.instances("greeter").size() == 1);
        context.addApplicationListener(event -> {
            if (event instanceof GrpcServerTerminatedEvent) {
                instanceCounts.add(registry.instances("greeter").size());
            }
        });

        context.close();

        assertThat(instanceCounts).containsExactly(0);
    }

    @Test
    @Tag("extended")
    void registersIfEventsAreAsynchronous() {
        try (ConfigurableApplicationContext context = builder("spring.main.web-application-type=none")
                .sources(StalledEvents.class)
                .run()) {
            int port = context.getBean(GrpcServerLifecycle.class).getPort();

            assertThat(context.getBean(RollcallRegistration.class).instance())
                    .hasValueSatisfying(instance -> assertThat(instance.port()).isEqualTo(port));
        }
    }

    static class StalledEvents {
        @Bean
        SimpleApplicationEventMulticaster applicationEventMulticaster() {
            SimpleApplicationEventMulticaster multicaster = new SimpleApplicationEventMulticaster();
            multicaster.setTaskExecutor(task -> {});
            return multicaster;
        }
    }

    @SpringBootConfiguration
    @EnableAutoConfiguration
    static class Greeter {
        @Bean
        BindableService greeter() {
            return () -> GreeterServer.service((request, response) -> response.onCompleted());
        }
    }
}
