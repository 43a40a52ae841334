package io.rollcall.eureka;

import static io.rollcall.testing.process.TestTimeouts.AWAIT_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.model.ServiceInstance;
import io.rollcall.registry.BackendContext;
import io.rollcall.registry.RegistryBackend;
import io.rollcall.testing.process.EurekaProcess;
import io.rollcall.time.TimeSource;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests the effects of the response cache of a real Eureka server. */
@Tag("process")
class EurekaCacheTest {
    @RegisterExtension
    static final EurekaProcess EUREKA = EurekaProcess.shared();

    private static final int ROUNDS = 50;

    private final ExecutorService executor = Executors.newFixedThreadPool(4);
    private final RegistryBackend backend =
            new EurekaRegistryProvider().create(EUREKA.uri(), BackendContext.of(TimeSource.system(), AWAIT_TIMEOUT));

    @AfterEach
    void close() {
        executor.shutdownNow();
        backend.close();
    }

    private static ServiceInstance instance(String service) {
        return ServiceInstance.named(service)
                .id("one")
                .host("127.0.0.1")
                .port(8080)
                .build();
    }

    /**
     * Fault: An instance registers while the Eureka server is filling its cache. The instance is then missing from the
     * list for up to 3 minutes.
     */
    @Test
    void listsInstanceIfCacheIsFilledDuringRegistration() throws Exception {
        for (int round = 0; round < ROUNDS; round++) {
            ServiceInstance lateInstance = instance("late-" + round);
            List<Future<?>> concurrentRequests = new ArrayList<>();
            concurrentRequests.add(executor.submit(() -> backend.register(instance("early"))));
            for (int i = 0; i < 3; i++) {
                concurrentRequests.add(executor.submit(backend::services));
            }
            backend.register(lateInstance);
            for (Future<?> request : concurrentRequests) {
                request.get();
            }

            backend.renew(lateInstance);

            assertThat(backend.services()).contains(lateInstance.service());
        }
    }
}
