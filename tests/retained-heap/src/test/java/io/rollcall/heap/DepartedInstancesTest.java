package io.rollcall.heap;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.heap.Measurement.Balancer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Bounds the heap that each client keeps per departed instance, and prints the figures of performance.md. Each
 * measurement waits at least 40 s, because discovery remembers a missing instance for 30 s.
 */
@Execution(ExecutionMode.CONCURRENT)
class DepartedInstancesTest {
    /** Less than this per instance is mostly the one-time growth of caches and buffers. */
    private static final double NOISE_BYTES = 500;

    @Tag("slow")
    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "WEBFLUX_GATEWAY,                0.1, PT11M30S",
        "WEB_CLIENT_WITH_POOL_SETTINGS,  0.1, PT11M30S",
        "WEB_CLIENT,                     1.1, PT40S",
        "REST_CLIENT_OVER_REACTOR_NETTY, 1.1, PT40S",
        "REST_CLIENT_OVER_JETTY,         1.1, PT40S",
        "REST_CLIENT_OVER_JDK,           1.1, PT40S",
        "REST_TEMPLATE_OVER_APACHE,      1.1, PT40S",
        "FEIGN,                          1.1, PT40S",
        "MVC_GATEWAY,                    1.1, PT40S"
    })
    void boundsHeapRelativeToSpringCloudLoadBalancer(Client client, double maxRatio, Duration delay)
            throws IOException {
        Client springClient = client == Client.WEB_CLIENT_WITH_POOL_SETTINGS ? Client.WEB_CLIENT : client;
        try (Measurement rollcall = new Measurement(client, Balancer.ROLLCALL);
                Measurement spring = new Measurement(springClient, Balancer.SPRING)) {
            rollcall.callShortLivedInstances();
            spring.callShortLivedInstances();

            double bytes = rollcall.measureBytesAfter(delay);
            double springBytes = spring.measureBytesAfter(delay);

            System.out.printf("%s keeps %.0f bytes, and %.0f with Spring's balancer%n", client, bytes, springBytes);
            assertThat(bytes).isBetween(-NOISE_BYTES, maxRatio * springBytes + NOISE_BYTES);
        }
    }

    @Tag("slow")
    @ParameterizedTest(name = "{0}")
    @EnumSource(names = {"BUILT_IN_REST_CLIENT", "OKHTTP", "JAVA_HTTP_CLIENT", "GRPC"})
    void keepsAlmostNothingInBuiltInClient(Client client) throws IOException {
        try (Measurement rollcall = new Measurement(client, Balancer.ROLLCALL)) {
            rollcall.callShortLivedInstances();

            double bytes = rollcall.measureBytesAfter(Duration.ofSeconds(40));

            System.out.printf("%s keeps %.0f bytes%n", client, bytes);
            assertThat(bytes).isBetween(-NOISE_BYTES, NOISE_BYTES);
        }
    }

    @Test
    void documentsTestedPoolSettings() throws IOException {
        String source = Files.readString(Path.of("src/test/java/io/rollcall/heap/EvictingPools.java"));

        assertThat(Files.readString(Path.of("../../docs/integrations/spring-clients.md")))
                .containsIgnoringWhitespaces(source.substring(source.indexOf("import ")));
    }
}
