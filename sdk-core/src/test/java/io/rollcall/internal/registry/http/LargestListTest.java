package io.rollcall.internal.registry.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.mock.MockRegistry;
import io.rollcall.mock.instance.RegistrationRequest;
import io.rollcall.mock.instance.RejectedRequestException;
import io.rollcall.registry.BackendContext;
import io.rollcall.registry.RegistryBackend;
import io.rollcall.time.TimeSource;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks that the SDK and the registry, which share no class, have compatible list size limits. */
@Tag("extended")
class LargestListTest {

    @Test
    void largestListCanBeRead() {
        BackendContext context = BackendContext.of(TimeSource.system(), Duration.ofMinutes(5));
        try (MockRegistry registry = MockRegistry.builder()
                        .refreshCallers(false)
                        .ttl(Duration.ofHours(1))
                        .start();
                RegistryBackend backend = new HttpRegistryProvider().create(registry.uri(), context)) {
            int count = fill(registry);

            assertThat(backend.fetch("orders", null).orElseThrow().instances())
                    .hasSize(count)
                    .hasSizeGreaterThan(10);
        }
    }

    /** Registers instances of the maximum size until the registry rejects one. */
    private static int fill(MockRegistry registry) {
        for (int count = 0; true; count++) {
            RegistrationRequest.Builder request =
                    RegistrationRequest.of("orders", "10.0.0.1", 80).id("o-" + count);
            for (int entry = 0; entry < 60; entry++) {
                request.metadata("key-" + entry, "\"€".repeat(180));
            }
            try {
                registry.register(request.build());
            } catch (RejectedRequestException e) {
                return count;
            }
        }
    }
}
