package io.rollcall.spring;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.StreamSupport;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.springframework.boot.actuate.context.properties.ConfigurationPropertiesReportEndpoint;
import org.springframework.boot.actuate.endpoint.Show;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.context.ConfigurationPropertiesAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** What editors show of {@code rollcall.*}. */
class ConfigurationMetadataTest {
    private static JsonNode metadata;

    @BeforeAll
    static void readMetadata() throws IOException {
        try (InputStream in =
                Files.newInputStream(Path.of("target/classes/META-INF/spring-configuration-metadata.json"))) {
            metadata = new ObjectMapper().readTree(in);
        }
    }

    @Test
    void everyPropertyHasADescription() {
        assertThat(properties())
                .isNotEmpty()
                .allSatisfy(property -> assertThat(property.path("description").asString())
                        .as(name(property))
                        .hasSizeGreaterThan(10)
                        .endsWith("."));
    }

    @Test
    void everyPropertyStatesItsDefaultOrWhatItsValuesAre() {
        Set<String> hinted = new TreeSet<>();
        metadata.path("hints").forEach(hint -> hinted.add(name(hint)));

        assertThat(properties())
                .allSatisfy(property -> assertThat(property.has("defaultValue")
                                || property.path("description").asString().contains("Default:")
                                || hinted.contains(name(property)))
                        .as(name(property))
                        .isTrue());
    }

    @Test
    void hintsAreOfPropertiesThatExist() {
        List<String> names =
                properties().stream().map(ConfigurationMetadataTest::name).toList();

        assertThat(metadata.path("hints"))
                .isNotEmpty()
                .allSatisfy(hint -> assertThat(names).contains(name(hint).replaceFirst("\\.(keys|values)$", "")));
    }

    /** That of the table in docs/integrations/spring.md: the keys of services are those of the defaults. */
    @Test
    void everyPropertyIsInTheDocumentation() throws IOException {
        String documentation = Files.readString(Path.of("../docs/integrations/spring.md"));
        String table = documentation.substring(documentation.indexOf("## All properties"));
        assertThat(properties())
                .extracting(property ->
                        name(property).substring("rollcall.".length()).replaceFirst("^defaults\\.", "services.<name>."))
                .filteredOn(key -> !key.equals("services"))
                .allSatisfy(key -> assertThat(table).containsAnyOf("| `" + key + "` |", "| `" + key + ".<key>` |"));
    }

    @Test
    void actuatorListsThePropertiesThatAreSet() {
        new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(
                        ConfigurationPropertiesAutoConfiguration.class, RollcallAutoConfiguration.class))
                .withPropertyValues(
                        "rollcall.registry=http://localhost:9",
                        "rollcall.drainDelay=2s",
                        "rollcall.services.users.retry.attempts=2")
                .run(context -> {
                    ConfigurationPropertiesReportEndpoint endpoint =
                            new ConfigurationPropertiesReportEndpoint(List.of(), Show.ALWAYS);
                    endpoint.setApplicationContext(context);

                    assertThat(endpoint.configurationPropertiesWithPrefix("rollcall")
                                    .getContexts()
                                    .values())
                            .flatExtracting(all -> all.getBeans().values())
                            .singleElement()
                            .satisfies(listed -> assertThat(listed.getProperties())
                                    .containsEntry("registry", List.of("http://localhost:9"))
                                    .containsEntry("drainDelay", "PT2S")
                                    .containsEntry(
                                            "services", Map.of("users", Map.of("retry", Map.of("attempts", 2)))));
                });
    }

    private static List<JsonNode> properties() {
        return StreamSupport.stream(metadata.path("properties").spliterator(), false)
                .filter(property -> name(property).startsWith("rollcall.") && !property.has("deprecation"))
                .toList();
    }

    private static String name(JsonNode entry) {
        return entry.path("name").asString();
    }
}
