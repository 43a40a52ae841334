package com.example.orders;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.springframework.test.context.TestPropertySource;

/**
 * Runs the tests of docs/getting-started/wiremock.md with the YAML of docs/guides/production.md, including the blocks of
 * all registries. Only the timeouts are longer, because the machine may be busy.
 */
@TestPropertySource(properties = {
    "spring.config.additional-location=file:target/production-settings/",
    "spring.http.clients.connect-timeout=1m",
    "rollcall.defaults.timeout=1m"
})
class ProductionSettingsTest {
    @BeforeAll
    static void copySettingsFromPages() throws IOException {
        Path folder = Files.createDirectories(Path.of("target/production-settings"));
        String yaml = findSnippets("production.md", "(?s)```yaml\n(.*?)```");
        assertThat(yaml).contains("require.env", "allowed-networks");
        Files.writeString(folder.resolve("application.yaml"), yaml);
        Files.writeString(
                folder.resolve("application.properties"),
                findSnippets("../getting-started/wiremock.md", "```properties\n(spring.profiles.*\n)```"));
    }

    private static String findSnippets(String page, String regex) throws IOException {
        return Pattern.compile(regex)
                .matcher(Files.readString(Path.of("../../docs/guides", page)))
                .results()
                .map(match -> match.group(1))
                .collect(joining());
    }

    @Nested
    class Canary extends CanaryTest {}

    @Nested
    class Failover extends FailoverTest {}

    @Nested
    class WithoutRegistry extends WithoutRegistryTest {}

    @Nested
    class StubRunner extends StubRunnerTest {}
}
