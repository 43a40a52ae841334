package io.rollcall.spring.cloud;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.mock.MockRegistry;
import io.rollcall.spring.RollcallRegistration;
import io.rollcall.testing.LongTimeouts;
import io.rollcall.testing.process.MeasuredProcess;
import io.rollcall.testing.process.RealTime;
import java.net.URI;
import java.time.Duration;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.support.GenericApplicationContext;

/** Covers all periodic tasks of a registered Spring Cloud application. Prints the figures for performance.md. */
@Tag("slow")
class IdleCostTest {
    @Test
    void idleAllocationDoesNotGrowWithNumberOfBeans() {
        try (MockRegistry registry = MockRegistry.start();
                var small =
                        new MeasuredProcess(Application.class, registry.uri().toString(), "500");
                var large =
                        new MeasuredProcess(Application.class, registry.uri().toString(), "1500")) {
            long smallBytes = small.awaitCost("an idle minute with 500 beans").bytes();
            long largeBytes = large.awaitCost("an idle minute with 1,500 beans").bytes();

            assertThat(largeBytes).isLessThan(smallBytes * 3 / 2);
        }
    }

    @EnableAutoConfiguration
    static class Application {
        interface Orders {}

        static class OrderService implements Orders {}

        /** Takes the registry's URL and the approximate number of beans, including those of Spring. */
        public static void main(String[] args) {
            int beanCount = Integer.parseInt(args[1]);
            ConfigurableApplicationContext application = new SpringApplicationBuilder(Application.class)
                    .web(WebApplicationType.NONE)
                    .properties(LongTimeouts.properties(
                            URI.create(args[0]),
                            "spring.application.name=orders",
                            "rollcall.instance.host=127.0.0.1",
                            "rollcall.instance.port=8080",
                            "rollcall.instance.id=" + UUID.randomUUID(),
                            "spring.cloud.config.enabled=false",
                            "spring.cloud.gateway.server.webflux.enabled=false",
                            "spring.cloud.gateway.server.webmvc.enabled=false"))
                    .initializers((GenericApplicationContext context) -> context.addBeanFactoryPostProcessor(beans -> {
                        for (int i = context.getBeanDefinitionCount(); i < beanCount; i++) {
                            context.registerBean("service" + i, OrderService.class);
                        }
                    }))
                    .run();
            RealTime.sleep(Duration.ofSeconds(25));
            assertThat(application.getBean(RollcallRegistration.class).instance())
                    .isPresent();

            MeasuredProcess.printCost(1, () -> RealTime.sleep(Duration.ofMinutes(1)));
        }
    }
}
