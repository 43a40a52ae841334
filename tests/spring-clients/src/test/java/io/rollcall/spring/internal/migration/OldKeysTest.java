package io.rollcall.spring.internal.migration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;

import io.rollcall.spring.internal.migration.OldClient.Treatment;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.MapConfigurationPropertySource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** Compares the treatment of keys with the configuration metadata of the old starters, which the build unpacks. */
class OldKeysTest {

    static List<OldClient> clients() {
        return PropertyTranslation.CLIENTS;
    }

    @ParameterizedTest
    @MethodSource("clients")
    void classifiesEveryKey(OldClient client) throws IOException {
        assertThat(readMetadata(client.scheme()))
                .extracting(OldKeysTest::name)
                .hasSizeGreaterThan(40)
                .contains("spring.cloud.inetutils.preferred-networks")
                .filteredOn(key -> client.treatment(key) == Treatment.UNKNOWN)
                .isEmpty();
    }

    @ParameterizedTest
    @MethodSource("clients")
    void startsIfEveryKeyHasItsDefault(OldClient client) throws IOException {
        Map<String, String> defaults = new HashMap<>();
        for (JsonNode property : readMetadata(client.scheme())) {
            if (property.path("defaultValue").isValueNode()) {
                defaults.put(name(property), property.path("defaultValue").asString());
            }
        }
        PropertyTranslation translation =
                PropertyTranslation.of(new OldSettings(new Binder(new MapConfigurationPropertySource(defaults))));

        assertThat(translation.properties()).containsKey("rollcall.registry");
        assertThatNoException().isThrownBy(() -> translation.report().check(List.of()));
    }

    @ParameterizedTest
    @MethodSource("clients")
    void documentsEveryKeyThatIsNotHarmless(OldClient client) throws IOException {
        String page = Files.readString(Path.of("../../docs/reference/old-settings.md"));

        assertThat(Stream.of(Treatment.APPLIED, Treatment.IGNORED, Treatment.UNSUPPORTED)
                        .flatMap(treatment -> client.keys(treatment).stream()))
                .map(key -> key.replace(".*", "").replaceFirst(".*\\.", ""))
                .allSatisfy(lastPart -> assertThat(page).containsPattern("[`.]" + lastPart + "[`.=]"));
    }

    static List<UntranslatedClient> untranslatedClients() {
        return UntranslatedClient.all();
    }

    @ParameterizedTest
    @MethodSource("untranslatedClients")
    void classifiesEveryDiscoveryKey(UntranslatedClient client) throws IOException {
        assertThat(readMetadata(client.scheme()))
                .extracting(OldKeysTest::name)
                .filteredOn(key -> key.matches("spring.cloud.(zookeeper|kubernetes.(discovery|loadbalancer)).*"))
                .hasSizeGreaterThan(20)
                .allMatch(client::isKnown);
    }

    @ParameterizedTest
    @MethodSource("untranslatedClients")
    void documentsEveryReportedKey(UntranslatedClient client) throws IOException {
        String page = Files.readString(Path.of("../../docs/guides/migrating-kubernetes-zookeeper.md"));

        assertThat(client.reportedKeys())
                .map(key -> key.replace("spring.cloud." + client + ".", ""))
                .allSatisfy(key -> assertThat(page).contains("`" + key));
    }

    /** Returns the properties of the client's jars, and those of {@code spring.cloud.inetutils}. */
    private static List<JsonNode> readMetadata(String scheme) throws IOException {
        List<JsonNode> properties = new ArrayList<>();
        try (Stream<Path> files = Files.walk(Path.of("target/old-starters"))) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                boolean isClientJar = file.toString().contains(scheme);
                for (JsonNode property : new ObjectMapper().readTree(file).path("properties")) {
                    // The properties of Actuator endpoints and of Spring Cloud Commons do not belong to the client.
                    boolean isShared = name(property).matches("(management|spring\\.cloud\\.service-registry)\\..*");
                    if (isClientJar ? !isShared : name(property).startsWith(InetUtilsSettings.PREFIX)) {
                        properties.add(property);
                    }
                }
            }
        }
        return properties;
    }

    private static String name(JsonNode property) {
        return property.path("name").asString();
    }
}
