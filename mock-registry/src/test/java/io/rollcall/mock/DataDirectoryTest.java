package io.rollcall.mock;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.rollcall.mock.instance.RegisteredInstance;
import io.rollcall.mock.instance.RegisteredStatus;
import io.rollcall.mock.instance.RegistrationRequest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.logging.Handler;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import java.util.logging.SimpleFormatter;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Tests that registrations survive a restart if the registry has a data directory. */
class DataDirectoryTest {
    @TempDir
    private Path directory;

    private Path file() {
        return directory.resolve("data").resolve("registrations.json");
    }

    private static RegisteredInstance register(MockRegistry registry, String id) {
        return registry.register(RegistrationRequest.of("orders", "10.0.0.1", 8080)
                .id(id)
                .status(RegisteredStatus.DRAINING)
                .generation(7)
                .metadata("version", "1.10")
                .metadata("note", "ünï \" {}")
                .build());
    }

    @Test
    void restoresInstancesAfterRestart() {
        RegisteredInstance instance;
        try (MockRegistry registry = start()) {
            instance = register(registry, "o-1");
            register(registry, "o-2");
            registry.deregister("orders", "o-2");
        }

        try (MockRegistry registry = start()) {
            assertThat(registry.instances()).containsExactly(instance);
        }
    }

    @Test
    void restoresDrainsAfterRestart() {
        RegistrationRequest orders =
                RegistrationRequest.of("orders", "10.0.0.1", 8080).build();
        String id = orders.instance().id();
        try (MockRegistry registry = start()) {
            registry.register(orders);
            registry.drain("orders", id, true);
        }

        try (MockRegistry registry = start()) {
            assertThat(registry.register(orders).status()).isEqualTo(RegisteredStatus.DRAINING);
            registry.drain("orders", id, false);
            assertThat(registry.register(orders).status()).isEqualTo(RegisteredStatus.UP);
        }
    }

    @Test
    void restoresOwnStatusOfDrainedInstance() {
        RegistrationRequest.Builder orders =
                RegistrationRequest.of("orders", "10.0.0.1", 8080).id("o-1");
        try (MockRegistry registry = start()) {
            registry.register(orders.build());
            registry.drain("orders", "o-1", true);
            registry.register(orders.status(RegisteredStatus.DOWN).build());
        }

        try (MockRegistry registry = start()) {
            assertThat(registry.instances().get(0).status()).isEqualTo(RegisteredStatus.DRAINING);
            registry.drain("orders", "o-1", false);
            assertThat(registry.instances().get(0).status()).isEqualTo(RegisteredStatus.DOWN);
        }
    }

    @Test
    void doesNotPersistStaticInstances() {
        start(instance("10.0.0.1", "1.4.0"), instance("10.0.0.2", "1.4.0")).close();

        try (MockRegistry registry = start(instance("10.0.0.1", "1.5.0"))) {
            assertThat(registry.instances())
                    .singleElement()
                    .satisfies(instance -> assertThat(instance.metadata()).containsEntry("version", "1.5.0"));
        }
    }

    private MockRegistry start(RegistrationRequest... staticInstances) {
        MockRegistryBuilder builder = MockRegistry.builder().dataDirectory(directory.resolve("data"));
        Stream.of(staticInstances).forEach(builder::staticInstance);
        return builder.start();
    }

    private static RegistrationRequest instance(String ip, String version) {
        return RegistrationRequest.of("orders", ip, 8080)
                .metadata("version", version)
                .build();
    }

    @Test
    void savesInstancesIfStopIsInterrupted() {
        MockRegistry firstRegistry = start();
        RegisteredInstance instance = register(firstRegistry, "o-1");

        Thread.currentThread().interrupt();
        firstRegistry.close();

        assertThat(Thread.interrupted()).isTrue();
        try (MockRegistry registry = start()) {
            assertThat(registry.instances()).containsExactly(instance);
        }
    }

    @Test
    void savesChangesWhileRunning() {
        try (MockRegistry registry = start()) {
            register(registry, "o-1");

            await().until(() -> Files.exists(file()) && Files.readString(file()).contains("o-1"));
        }
    }

    @Test
    void logsFailedSaveOnceAndRetries() throws IOException {
        List<String> messages = new CopyOnWriteArrayList<>();
        Logger logger = Logger.getLogger("io.rollcall.mock.internal.data.DataDirectory");
        Handler handler = new Handler() {
            @Override
            public void publish(LogRecord line) {
                messages.add(new SimpleFormatter().formatMessage(line));
                assertThat(line.getThrown()).isNull();
            }

            @Override
            public void flush() {}

            @Override
            public void close() {}
        };
        logger.addHandler(handler);
        Path obstacle = Files.createDirectories(file().resolveSibling("registrations.json.next"));
        try (MockRegistry registry = start()) {
            register(registry, "o-1");
            registry.clock().advance(Duration.ofSeconds(5));
            assertThat(messages).singleElement().asString().startsWith(file() + " cannot be written");

            Files.delete(obstacle);
            registry.clock().advance(Duration.ofSeconds(1));

            assertThat(messages).hasSize(2).last().isEqualTo(file() + " is up to date again.");
            assertThat(file()).content().contains("o-1");
        } finally {
            logger.removeHandler(handler);
        }
    }

    @Test
    void renamesTruncatedFileAndStartsEmpty() throws IOException {
        try (MockRegistry registry = start()) {
            register(registry, "o-1");
        }
        String content = Files.readString(file());
        String truncatedContent = content.substring(0, content.length() / 2);
        Files.writeString(file(), truncatedContent);

        try (MockRegistry registry = start()) {
            assertThat(registry.instances()).isEmpty();
            register(registry, "o-2");
        }

        assertThat(damagedFiles())
                .singleElement()
                .satisfies(
                        damagedFile -> assertThat(Files.readString(damagedFile)).isEqualTo(truncatedContent));
        try (MockRegistry registry = start()) {
            assertThat(registry.instances()).extracting(RegisteredInstance::id).containsExactly("o-2");
        }
    }

    @Test
    void renamesFileThatIsNullOrDirectory() throws IOException {
        start().close();
        Files.writeString(file(), "null");
        start().close();
        Files.deleteIfExists(file());
        Files.createDirectory(file());

        try (MockRegistry registry = start()) {
            assertThat(registry.instances()).isEmpty();
            register(registry, "o-1");
        }

        assertThat(damagedFiles()).hasSize(2);
        assertThat(file()).isRegularFile();
    }

    private List<Path> damagedFiles() throws IOException {
        try (Stream<Path> files = Files.list(file().getParent())) {
            return files.filter(path -> path.getFileName().toString().startsWith("registrations.damaged-"))
                    .toList();
        }
    }

    @Test
    void rejectsDirectoryInUse() {
        try (MockRegistry registry = start()) {
            assertThatThrownBy(this::start)
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageContaining("another registry uses");
            assertThat(registry.running()).isTrue();
        }
        start().close();
    }

    @Test
    void keepsInstancesThatExpireWhileStopped() throws IOException {
        try (MockRegistry registry = start()) {
            register(registry, "o-1");
            registry.stop();
            registry.clock().advance(Duration.ofMinutes(10));
            assertThat(Files.readString(file())).contains("o-1");
        }
        try (MockRegistry registry = start()) {
            assertThat(registry.instances()).hasSize(1);
        }
    }

    @Test
    @DisabledOnOs(OS.WINDOWS)
    void onlyOwnerCanReadFileEvenAfterInterruptedSave() throws IOException {
        Files.createDirectories(file().getParent());
        Files.writeString(file().resolveSibling("registrations.json.next"), "{");

        try (MockRegistry registry = start()) {
            register(registry, "o-1");
        }

        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file())))
                .isEqualTo("rw-------");
    }
}
