package io.rollcall.nacos;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.mock.MockRegistry;
import io.rollcall.model.ServiceInstance;
import io.rollcall.registry.BackendContext;
import io.rollcall.registry.RegistryBackend;
import io.rollcall.testing.process.StandardError;
import io.rollcall.time.TimeSource;
import java.net.URI;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/** Tests an application whose metadata still has the timeouts for the native Nacos client. */
@Isolated("reads standard error")
class TimingMetadataTest {
    private static final BackendContext CONTEXT = BackendContext.of(TimeSource.system(), Duration.ofMinutes(1));
    private static final ServiceInstance ORDERS = ServiceInstance.named("orders")
            .host("10.0.0.1")
            .port(80)
            .metadata("preserved.heart.beat.interval", "1000")
            .metadata("preserved.heart.beat.timeout", "3000")
            .metadata("preserved.ip.delete.timeout", "3000")
            .metadata("preserved.register.source", "SPRING_CLOUD")
            .build();

    @Test
    void dropsTimingKeysAndWarnsOnce() {
        StandardError log = StandardError.capture();
        try (log;
                MockRegistry nacos = MockRegistry.start();
                RegistryBackend backend =
                        new NacosRegistryProvider().create(URI.create("nacos://127.0.0.1:" + nacos.port()), CONTEXT)) {
            backend.register(ORDERS);
            backend.register(ORDERS);

            assertThat(nacos.instances("orders").get(0).metadata().keySet())
                    .filteredOn(key -> key.startsWith("preserved."))
                    .containsExactly("preserved.register.source");
        }
        assertThat(log.text()).contains("preserved.heart.beat.timeout").containsOnlyOnce("parameter ttl");
    }
}
