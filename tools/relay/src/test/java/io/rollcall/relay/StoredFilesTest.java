package io.rollcall.relay;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rollcall.Rollcall;
import io.rollcall.RollcallBuilder;
import io.rollcall.mock.MockRegistry;
import io.rollcall.model.ServiceInstance;
import io.rollcall.testing.StoredData;
import io.rollcall.time.TimeSource;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Opens the snapshot, the data directory and the relay's directory that the first release wrote. */
class StoredFilesTest {
    private static final Path STORED = Path.of("src/test/resources/stored");
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    @TempDir
    private Path folder;

    @BeforeEach
    void copyFiles() throws IOException {
        try (Stream<Path> files = Files.walk(STORED)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                Path copy = folder.resolve(STORED.relativize(file));
                Files.createDirectories(copy.getParent());
                Files.copy(file, copy);
            }
        }
    }

    @Test
    void snapshotHasEveryField() {
        try (Rollcall rollcall =
                stoppedRegistry().snapshotDirectory(folder.resolve("snapshots")).build()) {
            assertThat(rollcall.service("orders").instances()).containsExactly(stored("orders", 1_767_638_115_499L));
        }
    }

    @Test
    void dataDirectoryHasEveryFieldAndTheOperatorsDrain() {
        try (MockRegistry registry = MockRegistry.builder()
                        .ttl(Duration.ofMinutes(10))
                        .dataDirectory(folder.resolve("registry"))
                        .start();
                Rollcall rollcall = connect(registry.uri())) {
            assertThat(rollcall.service("orders").instances()).containsExactly(stored("orders", 1_767_638_115_668L));
        }
    }

    @Test
    void relayHasUpstreamLocalAndDepartedInstances() {
        try (Relay relay = Relay.to(stoppedRegistry())
                        .register("scale")
                        .lease(Duration.ofMinutes(10), Duration.ofMinutes(1))
                        .server(server -> server.port(0))
                        .dataDirectory(folder.resolve("relay"))
                        .start();
                Rollcall rollcall = connect(relay.uri())) {
            await().atMost(TIMEOUT)
                    .untilAsserted(() -> assertThat(rollcall.service("orders").instances())
                            .containsExactly(stored("orders", 1_767_638_115_499L)));
            assertThat(rollcall.service("till").instances()).containsExactly(stored("till", 1_767_638_120_539L));
            assertThat(rollcall.service("scale").instances()).isEmpty();
        }
    }

    /** The snapshots name this URL, at which nothing listens. */
    private static RollcallBuilder stoppedRegistry() {
        return Rollcall.builder()
                .registry("http://127.0.0.1:1")
                .lookupTimeout(TIMEOUT)
                .clock(new ShortlyAfterWriting());
    }

    private static Rollcall connect(URI registry) {
        return Rollcall.builder()
                .registry(registry.toString())
                .lookupTimeout(TIMEOUT)
                .build();
    }

    private static ServiceInstance stored(String service, long registeredAt) {
        ServiceInstance template = StoredData.INSTANCE;
        ServiceInstance.Builder instance = ServiceInstance.named(service)
                .id(template.id())
                .host(template.host())
                .port(template.port())
                .secure(template.secure())
                .status(template.status())
                .generation(template.generation())
                .registeredAt(registeredAt);
        template.metadata().forEach(instance::metadata);
        return instance.build();
    }

    /** Keeps the snapshots from expiring. */
    private static final class ShortlyAfterWriting implements TimeSource {
        @Override
        public long nanoTime() {
            return System.nanoTime();
        }

        @Override
        public long currentTimeMillis() {
            return 1_767_638_200_000L;
        }
    }
}
