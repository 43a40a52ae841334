package io.rollcall;

import static io.rollcall.testing.process.TestTimeouts.AWAIT_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.mock.MockRegistry;
import io.rollcall.model.ServiceInstance;
import io.rollcall.testing.LongTimeouts;
import java.nio.file.Path;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that a secure service is marked on each path into the cache. {@link ServiceTlsTest} tests the calls. */
class SecureServicesTest {

    @AutoClose
    private final MockRegistry registry =
            MockRegistry.builder().refreshCallers(false).start();

    @Test
    void marksInstanceThatRegistersLater() {
        registry.add("users", "http://127.0.0.1:7001");
        try (Rollcall rollcall = newBuilder().secureServices("users").build()) {
            DiscoveredService users = rollcall.service("users");
            users.awaitInstances(1, AWAIT_TIMEOUT);

            registry.add("users", "http://127.0.0.1:7002");
            users.awaitInstances(2, AWAIT_TIMEOUT);

            assertThat(users.instances()).allMatch(ServiceInstance::secure);
        }
    }

    @Test
    void marksInstanceFromSnapshotThatPredatesSetting(@TempDir Path directory) {
        registry.add("users", "http://127.0.0.1:7001");
        try (Rollcall rollcall = newBuilder().snapshotDirectory(directory).build()) {
            rollcall.service("users").awaitInstances(1, AWAIT_TIMEOUT);
        }
        registry.faults().on().respond(503).untilCleared();

        try (Rollcall rollcall = newBuilder()
                .snapshotDirectory(directory)
                .secureServices("users")
                .build()) {
            assertThat(rollcall.service("users").choose().secure()).isTrue();
        }
    }

    private RollcallBuilder newBuilder() {
        return LongTimeouts.builder(registry.uri());
    }
}
