package io.rollcall.spring.cloud;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rollcall.mock.MockRegistry;
import io.rollcall.mock.request.Operation;
import io.rollcall.spring.autoconfigure.RollcallAutoConfiguration;
import io.rollcall.spring.testing.Fleet;
import io.rollcall.testing.LongTimeouts;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.parallel.Isolated;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.cloud.commons.util.UtilAutoConfiguration;

/** Tests the thread and the log of the watch whose events {@link CatalogWatchTest} tests. */
@Isolated("counts threads, and reads what the process prints")
class CatalogWatchThreadTest {
    private final MockRegistry registry = Fleet.registry();
    private final ApplicationContextRunner app = new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(
                    RollcallAutoConfiguration.class,
                    RollcallDiscoveryClientAutoConfiguration.class,
                    UtilAutoConfiguration.class))
            .withPropertyValues(LongTimeouts.properties(registry.uri()));

    @AfterEach
    void stopRegistry() {
        registry.close();
    }

    @Test
    void noThreadIsLeftWhenTheContextIsClosed() {
        app.run(context -> assertThat(watchThreads()).hasSize(1));

        await().until(() -> watchThreads().isEmpty());
    }

    @Test
    void canBeDisabled() {
        app.withPropertyValues("rollcall.discovery.catalog-interval=0s").run(context -> {
            context.getBean(DiscoveryClient.class).getInstances("user-service");
            assertThat(watchThreads()).isEmpty();
            assertThat(context.getBean(CloudCatalog.class).isWatching("user-service"))
                    .isFalse();
        });
    }

    @Test
    @ExtendWith(OutputCaptureExtension.class)
    void warnsOnceIfListingServicesIsDenied(CapturedOutput output) {
        registry.faults().on(Operation.SERVICES).respond(403).untilCleared();
        app.withPropertyValues("rollcall.discovery.catalog-interval=0").run(context -> {
            DiscoveryClient client = context.getBean(DiscoveryClient.class);

            assertThat(client.getServices()).isEmpty();
            assertThat(client.getServices()).isEmpty();

            assertThat(output.getAll()).containsOnlyOnce("may not list the registry's services");
        });
    }

    private static List<Thread> watchThreads() {
        return Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> thread.getName().startsWith("rollcall-catalog"))
                .toList();
    }
}
