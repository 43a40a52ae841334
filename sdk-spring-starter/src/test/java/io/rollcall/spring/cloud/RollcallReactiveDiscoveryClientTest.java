package io.rollcall.spring.cloud;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rollcall.mock.MockRegistry;
import io.rollcall.mock.instance.RegistrationRequest;
import io.rollcall.mock.request.Operation;
import io.rollcall.spring.autoconfigure.RollcallAutoConfiguration;
import io.rollcall.spring.testing.Fleet;
import io.rollcall.testing.LongTimeouts;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.discovery.ReactiveDiscoveryClient;
import org.springframework.cloud.commons.util.UtilAutoConfiguration;
import reactor.core.publisher.Hooks;

class RollcallReactiveDiscoveryClientTest {
    private final MockRegistry registry = Fleet.registry();

    @AfterEach
    void stop() {
        Hooks.resetOnErrorDropped();
        registry.close();
    }

    private final ApplicationContextRunner app = new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(
                    RollcallAutoConfiguration.class,
                    RollcallDiscoveryClientAutoConfiguration.class,
                    UtilAutoConfiguration.class))
            .withPropertyValues(LongTimeouts.properties(registry.uri()));

    @Test
    void lookupCanBeCancelled() {
        List<Throwable> droppedErrors = new CopyOnWriteArrayList<>();
        Hooks.onErrorDropped(droppedErrors::add);
        app.run(context -> {
            context.getBean(ReactiveDiscoveryClient.class)
                    .getInstances("user-service")
                    .subscribe()
                    .dispose();

            assertThat(droppedErrors).isEmpty();
        });
    }

    @Test
    void unreadableServiceDoesNotHideOtherServices() {
        registry.register(RegistrationRequest.of("a-broken-one", "127.0.0.1", 9).build());
        registry.register(RegistrationRequest.of("user-service", "127.0.0.1", 9).build());
        registry.faults().on(Operation.EVENTS).hang().untilCleared();
        registry.faults()
                .on(Operation.INSTANCES)
                .service("a-broken-one")
                .garbage()
                .untilCleared();
        app.run(context -> {
            ReactiveDiscoveryClient client = context.getBean(ReactiveDiscoveryClient.class);

            // On a busy machine, the first requests may time out.
            await().ignoreExceptions()
                    .untilAsserted(() -> assertThat(client.getServices()
                                    .concatMap(client::getInstances)
                                    .map(ServiceInstance::getServiceId)
                                    .collectList()
                                    .block(Duration.ofSeconds(30)))
                            .containsExactly("user-service"));
        });
    }
}
