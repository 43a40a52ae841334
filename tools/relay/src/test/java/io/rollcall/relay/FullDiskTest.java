package io.rollcall.relay;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rollcall.Rollcall;
import io.rollcall.mock.MockRegistry;
import io.rollcall.mock.instance.RegistrationRequest;
import io.rollcall.testing.LongTimeouts;
import io.rollcall.testing.process.StandardError;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/** Tests what a relay logs while it cannot write its files. Directories at the file paths simulate a full disk. */
@Isolated("reads what the process logs")
class FullDiskTest {

    @TempDir
    private Path data;

    @AutoClose
    private final StandardError log = StandardError.capture();

    private List<String> lines(String text) {
        return log.text().lines().filter(line -> line.contains(text)).toList();
    }

    /** Waits for one log line per file. */
    private void awaitLines(String text) {
        await().untilAsserted(() -> assertThat(lines(text)).as("%s", log.text()).hasSize(2));
    }

    @Test
    void logsFullDiskAndRecoveryOnceEach() throws IOException {
        Path list = Files.createDirectories(data.resolve("services.new"));
        Path snapshot = Files.createDirectories(data.resolve("upstream/rollcall-users.json"));
        try (MockRegistry upstream =
                        MockRegistry.builder().ttl(Duration.ofHours(1)).start();
                Relay relay = Relay.to(LongTimeouts.builder(upstream.uri()))
                        .dataDirectory(data)
                        .lease(Duration.ofSeconds(30), Duration.ofMillis(100))
                        .start();
                Rollcall site = LongTimeouts.builder(relay.uri()).build()) {
            for (int change = 1; change <= 3; change++) {
                for (String service : List.of("users", "orders")) {
                    register(upstream, service, change);
                    int port = change;
                    await().until(() ->
                            site.service(service).instances().stream().anyMatch(instance -> instance.port() == port));
                }
                site.service(String.format(Locale.ROOT, "new-%d", change)).instances();
            }
            awaitLines("cannot be written");
            assertThat(lines("up to date again.")).isEmpty();

            Files.delete(list);
            Files.delete(snapshot);
            register(upstream, "users", 4);

            awaitLines("up to date again.");
            assertThat(lines("cannot be written")).hasSize(2).noneMatch(line -> line.startsWith("\tat "));
            assertThat(lines("Exception")).as("no stack trace").hasSize(2);
        }
    }

    private static void register(MockRegistry upstream, String service, int port) {
        upstream.register(
                RegistrationRequest.of(service, "10.0.0.1", port).id("only").build());
    }
}
