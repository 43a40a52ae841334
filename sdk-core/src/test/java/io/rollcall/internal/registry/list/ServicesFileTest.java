package io.rollcall.internal.registry.list;

import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rollcall.model.InstanceStatus;
import io.rollcall.model.InvalidEntry;
import io.rollcall.model.ServiceInstance;
import io.rollcall.registry.BackendContext;
import io.rollcall.registry.Departure;
import io.rollcall.registry.RegistryBackend;
import io.rollcall.registry.RegistryException;
import io.rollcall.registry.ServiceView;
import io.rollcall.testing.VirtualScheduler;
import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests a services file that users or platforms modify while Rollcall reads it. */
class ServicesFileTest {
    private static final String TWO_INSTANCES = """
            services:
              user-service:
                - 10.0.0.1:8080
                - 10.0.0.2:8080?zone=eu-1a&weight=50&version=1.10
            """;

    @TempDir
    Path folder;

    private final VirtualScheduler time = new VirtualScheduler();

    @AutoClose
    private RegistryBackend registry;

    @BeforeEach
    void connect() {
        registry = new ListRegistryProvider()
                .create(folder.resolve("services.yaml").toUri(), BackendContext.of(time, Duration.ofSeconds(1)));
    }

    private void write(String text) throws IOException {
        Files.writeString(folder.resolve("services.yaml"), text);
    }

    private ServiceView users() {
        return registry.fetch("user-service", null).orElseThrow();
    }

    /** Reads the file, and reads it again unchanged a moment later. */
    private ServiceView readAfterSettling() {
        time.advance(ofSeconds(1)); // A test can write twice within the resolution of the modification time.
        users();
        time.advance(ofSeconds(1));
        return users();
    }

    private static List<String> addresses(ServiceView view) {
        return view.instances().stream().map(ServiceInstance::authority).toList();
    }

    @Test
    void readsExtendedAddressesAndPreservesStrings() throws IOException {
        write(TWO_INSTANCES);

        ServiceView users = users();

        assertThat(addresses(users)).containsExactly("10.0.0.1:8080", "10.0.0.2:8080");
        assertThat(users.instances().get(1).zone()).isEqualTo("eu-1a");
        assertThat(users.instances().get(1).weight()).isEqualTo(50);
        assertThat(users.instances().get(1).version()).isEqualTo("1.10");
        assertThat(registry.services()).containsExactly("user-service");
    }

    @Test
    void keepsLastValidFile() throws IOException {
        write(TWO_INSTANCES);
        ServiceView validView = users();

        write(TWO_INSTANCES.substring(0, TWO_INSTANCES.indexOf("    - 10.0.0.2")));
        assertThat(users()).isSameAs(validView);
        for (String invalidContent : List.of("", "services:", "services: [", "\0", "services: &a {user-service: *a}")) {
            write(invalidContent);
            assertThat(readAfterSettling()).as(invalidContent).isSameAs(validView);
        }
        Files.delete(folder.resolve("services.yaml"));
        assertThat(readAfterSettling()).isSameAs(validView);

        write("services: {user-service: 10.0.0.3:8080}");
        assertThat(addresses(readAfterSettling())).containsExactly("10.0.0.3:8080");
    }

    @Test
    void skipsOnlyInvalidEntry() throws IOException {
        write("""
                services:
                  user-service:
                    - 10.0.0.1:8080
                    - 10.0.0.3
                    - {ip: 10.0.0.4, prot: 8080}
                    - {ip: 10.0.0.5, port: 8080, status: AWAY}
                    - 10.0.0.1:8080
                    - 10.0.0.2:8080
                  order-service: {ip: 10.0.0.6, port: 8080}
                  "no name!": [10.0.0.7:8080]
                """);

        assertThat(addresses(users())).containsExactly("10.0.0.1:8080", "10.0.0.2:8080");
        assertThat(users().invalidEntries())
                .extracting(InvalidEntry::reason)
                .satisfiesExactly(
                        first -> assertThat(first).startsWith("address: \"10.0.0.3\" (expected: host:port"),
                        second -> assertThat(second).startsWith("prot: unknown"),
                        third -> assertThat(third).startsWith("status: AWAY (expected: one of"),
                        fourth -> assertThat(fourth).contains("is listed twice"));
        assertThat(registry.services()).containsExactly("order-service", "user-service");
    }

    @Test
    void emptiesOnlyServiceWhoseLastInstanceIsCommentedOut() throws IOException {
        write(TWO_INSTANCES);
        users();

        write("""
                services:
                  user-service:
                  # - 10.0.0.1:8080
                  order-service: [10.0.0.3:8080]
                """);

        assertThat(readAfterSettling().instances()).isEmpty();
        assertThat(addresses(registry.fetch("order-service", null).orElseThrow()))
                .containsExactly("10.0.0.3:8080");
    }

    @ParameterizedTest
    @ValueSource(strings = {"secure: ", "status: ", "instanceId: ", "metadata: {weight: }", "<<: ", "<<: no-alias"})
    void skipsOnlyEntryWithBlankFieldOrInvalidMerge(String field) throws IOException {
        write(TWO_INSTANCES + "    - {ip: 10.0.0.3, port: 8080, " + field + "}");

        assertThat(addresses(users())).containsExactly("10.0.0.1:8080", "10.0.0.2:8080");
        assertThat(users().invalidEntries()).hasSize(1);
    }

    @Test
    void prefersOwnKeysAndThenFirstMergedMap() throws IOException {
        write("""
                base: &base {env: prod, zone: a}
                small: &small {<<: *base, weight: 10}
                other: &other {env: test, weight: 20, version: 1.10}
                tls: &tls {port: 8443, secure: true}
                services:
                  user-service:
                    - {<<: *tls, ip: 10.0.0.1, metadata: {zone: b, <<: [*small, *other]}}
                """);

        assertThat(users().instances()).singleElement().satisfies(instance -> {
            assertThat(instance.secure()).isTrue();
            assertThat(instance.metadata())
                    .isEqualTo(Map.of("env", "prod", "zone", "b", "weight", "10", "version", "1.10"));
        });
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "services: {user-service: [{!!merge <<: {port: 8080}, ip: 10.0.0.3, metadata: {version: 1.10}}]}",
                "services: {user-service: {ip: 10.0.0.3, port: !!int '8080', secure: !!bool 'false', metadata:"
                        + " {version: !!float 1.10, built: !!timestamp 2026-01-02, lane: !!null '', op: !!value =}}}",
                "services: {user-service: [!!binary MTAuMC4wLjM6ODA4MD92ZXJzaW9uPTEuMTA=]}",
                "services: {user-service: !!set {'10.0.0.3:8080?version=1.10': null}}",
                "services: !!omap [{user-service: !!python/tuple ['10.0.0.3:8080?version=1.10']}]",
                "!!com.example.Services {services: {user-service: ['10.0.0.3:8080?version=1.10']}}"
            })
    void readsTagsThatToolsWrite(String content) throws IOException {
        write(content);

        assertThat(users().instances()).singleElement().satisfies(instance -> {
            assertThat(instance.authority()).isEqualTo("10.0.0.3:8080");
            assertThat(instance.version()).isEqualTo("1.10");
        });
    }

    @ParameterizedTest
    @ValueSource(strings = {"!prod", "!!prod", "!Ref stage", "!If [a, b]", "!!binary a", "!!omap [a]"})
    void rejectsTagThatWouldChangeValue(String env) throws IOException {
        write(TWO_INSTANCES + "    - {ip: 10.0.0.3, port: 8080, metadata: {env: " + env + " }}");

        assertThatThrownBy(this::users).hasMessageContainingAll("line 5", "(expected: ");
    }

    /** Most libraries write an alias for each further use of an object. */
    @Test
    void readsAliasInEveryEntry() throws IOException {
        StringBuilder content = new StringBuilder("prod: &id001 {env: prod}\nservices:\n  user-service:\n");
        for (int port = 1; port <= 500; port++) {
            content.append("  - {ip: 10.0.0.1, port: ").append(port).append(", metadata: *id001}\n");
        }
        write(content.toString());

        assertThat(users().instances()).hasSize(500).allMatch(instance -> "prod".equals(instance.env()));
    }

    @Test
    void limitsNestingThroughAliases() throws IOException {
        StringBuilder chain = new StringBuilder("a0: &a0 [x]\n");
        for (int i = 1; i < 1_000; i++) {
            chain.append("a%d: &a%d [*a%d]\n".formatted(i, i, i - 1));
        }
        write(chain + TWO_INSTANCES);

        assertThatThrownBy(this::users).hasMessageContaining("nested deeper than 16 levels");
    }

    @Test
    void treatsDeletedEntryAsDeliberateRemoval() throws IOException {
        write(TWO_INSTANCES);
        ServiceView before = users();

        write("services: {}");

        ServiceView after = readAfterSettling();
        assertThat(after.instances()).isEmpty();
        assertThat(after.supersedes(before)).isTrue();
        assertThat(after.departures())
                .hasSize(2)
                .containsEntry(before.instances().get(0).id(), Departure.DEREGISTERED);
    }

    @Test
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "Creating a symbolic link needs a privilege.")
    void followsSymlinkSwapOfKubernetesConfigMap() throws IOException {
        for (String version : List.of("..1", "..2")) {
            Files.createDirectory(folder.resolve(version));
            Files.writeString(
                    folder.resolve(version).resolve("services.yaml"),
                    "services: {user-service: '10.0.0." + version.substring(2) + ":8080'}");
        }
        Files.createSymbolicLink(folder.resolve("..data"), Path.of("..1"));
        Files.createSymbolicLink(folder.resolve("services.yaml"), Path.of("..data", "services.yaml"));
        assertThat(addresses(users())).containsExactly("10.0.0.1:8080");

        Files.createSymbolicLink(folder.resolve("..data_tmp"), Path.of("..2"));
        Files.move(folder.resolve("..data_tmp"), folder.resolve("..data"), StandardCopyOption.ATOMIC_MOVE);

        assertThat(addresses(readAfterSettling())).containsExactly("10.0.0.2:8080");
    }

    @Test
    void treatsMissingFileAsOutage() throws IOException {
        assertThatThrownBy(this::users)
                .isInstanceOfSatisfying(
                        RegistryException.class,
                        e -> assertThat(e.kind().isTransient()).isTrue())
                .hasMessageContaining("services.yaml cannot be read as services: it does not exist")
                .hasMessageContaining("Next: ");

        write(TWO_INSTANCES);

        assertThat(users().instances()).hasSize(2);
    }

    @ParameterizedTest
    @ValueSource(strings = {"[weight=0, env=staging]", "weight=0", "{port: {grpc: 9090}}", "{tags: [a, b]}"})
    void skipsEntryWhoseMetadataIsNotAMapOfStrings(String metadata) throws IOException {
        write(TWO_INSTANCES + "    - {ip: 10.0.0.3, port: 8080, metadata: " + metadata + "}");

        assertThat(addresses(users())).containsExactly("10.0.0.1:8080", "10.0.0.2:8080");
        assertThat(users().invalidEntries())
                .singleElement()
                .satisfies(entry ->
                        assertThat(entry.reason()).startsWith("metadata").contains("(expected: "));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "null", "[]", "{}", "{lane: null}", "{lane: ~}"})
    void readsNullAsBlank(String metadata) throws IOException {
        write("services: {user-service: {ip: 10.0.0.3, port: 8080, status: up, metadata: " + metadata + " }}");

        assertThat(users().instances())
                .singleElement()
                .satisfies(instance -> assertThat(instance.metadata()).isEmpty());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{ip: 10.0.0.3, port: 8080, metadata: {env:staging, weight:0, team:a:b}}",
                "{ip: 10.0.0.3, port: 8080, metadata: {env=staging, weight = 0, team=a:b}}",
                "{ip: 10.0.0.3, port: 8080, metadata: {Env: staging, WEIGHT :0, team: 'a:b'}}",
                "10.0.0.3:8080?env = staging & weight= 0 & team = a:b",
                "10.0.0.3:8080?Env=staging&Weight=0&team=a:b",
                "10.0.0.3:8080?env:staging&weight:0&team=a:b&"
            })
    void readsMistypedMetadataAsMeant(String entry) throws IOException {
        write("services:\n  user-service:\n    - " + entry);

        assertThat(users().instances()).singleElement().satisfies(instance -> {
            assertThat(instance.env()).isEqualTo("staging");
            assertThat(instance.weight()).isZero();
            assertThat(instance.metadata("team")).isEqualTo("a:b");
        });
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{ip: 10.0.0.3, port: 8080, metadata: {env: prod, env:staging}}",
                "{ip: 10.0.0.3, port: 8080, metadata: {zone:a env:staging}}",
                "{ip: 10.0.0.3, port: 8080, metadata: {env:staging zone: a}}",
                "{ip: 10.0.0.3, port: 8080, metadata: {env staging}}",
                "10.0.0.3:8080?Env=staging&env=prod",
                "10.0.0.3:8080?zone=a,env=staging",
                "10.0.0.3:8080?zone=a?weight=0",
                "10.0.0.3:8080?status=AWAY"
            })
    void skipsEntryWithAmbiguousMetadata(String entry) throws IOException {
        write(TWO_INSTANCES + "    - " + entry);

        assertThat(addresses(users())).containsExactly("10.0.0.1:8080", "10.0.0.2:8080");
        assertThat(users().invalidEntries())
                .singleElement()
                .satisfies(invalidEntry -> assertThat(invalidEntry.reason()).contains("(expected: "));
    }

    @Test
    void readsStatusAndSecureFromAddress() throws IOException {
        write("services: {user-service: '10.0.0.3:8080?status=down&Secure=true'}");

        assertThat(users().instances()).singleElement().satisfies(instance -> {
            assertThat(instance.status()).isEqualTo(InstanceStatus.DOWN);
            assertThat(instance.secure()).isTrue();
            assertThat(instance.metadata()).isEmpty();
        });
    }

    @Test
    void keepsCustomMetadataThatResemblesMistake() throws IOException {
        write("""
                services:
                  user-service:
                    ip: 10.0.0.3
                    port: 8080
                    metadata: {"urn:team": a, status: beta, Zone: b, docs: "http://a/?version=2", flag}
                """);

        assertThat(users().instances().getFirst().metadata())
                .isEqualTo(Map.of(
                        "urn:team",
                        "a",
                        "status",
                        "beta",
                        "Zone",
                        "b",
                        "zone",
                        "b",
                        "docs",
                        "http://a/?version=2",
                        "flag",
                        ""));
    }

    @Test
    void explainsServiceThatIsNotIndented() throws IOException {
        write("services:\n  order-service: 10.0.0.3:8080\nuser-service:\n  - 10.0.0.1:8080");

        assertThat(users().invalidEntries())
                .singleElement()
                .satisfies(entry -> assertThat(entry.reason()).contains("outside of services", "indent"));
        assertThat(registry.services()).containsExactly("order-service");

        write(TWO_INSTANCES);
        assertThat(readAfterSettling().invalidEntries()).isEmpty();
    }

    @Test
    void refusesSecondDocumentAndDeepNesting() throws IOException {
        write(TWO_INSTANCES + "---\n" + TWO_INSTANCES);
        assertThatThrownBy(this::users).hasMessageContaining("several YAML documents");

        write("services: " + "[".repeat(50_000));
        assertThatThrownBy(this::users).hasMessageContaining("nested deeper than 16 levels");
    }

    @Test
    void rereadsFileThatLooksUnchangedOnlyOnceASecond() throws IOException {
        write(TWO_INSTANCES);
        ServiceView before = users();
        Path file = folder.resolve("services.yaml");
        FileTime modified = Files.getLastModifiedTime(file);
        write(TWO_INSTANCES.replace("10.0.0.1", "10.0.0.9"));
        Files.setLastModifiedTime(file, modified);

        users();
        time.advance(Duration.ofMillis(600));
        assertThat(users()).isSameAs(before);

        assertThat(addresses(readAfterSettling())).contains("10.0.0.9:8080");
    }

    @Test
    void limitsAliasExpansion() throws IOException {
        StringBuilder bomb = new StringBuilder("a0: &a0 [x, x]\n");
        for (int i = 1; i < 10; i++) {
            bomb.append(
                    "a%d: &a%d [%s]\n".formatted(i, i, "*a%d, ".formatted(i - 1).repeat(10)));
        }
        write(bomb + TWO_INSTANCES);

        assertThatThrownBy(this::users).hasMessageContaining("is not YAML");
    }

    /** Simulates an application without rollcall-rules or the Spring starter. */
    @Test
    void namesMissingYamlLibrary() throws Exception {
        write(TWO_INSTANCES);
        Files.writeString(folder.resolve("services.json"), "{\"services\":{\"user-service\":[\"10.0.0.1:8080\"]}}");
        List<URL> jars = new ArrayList<>();
        for (String entry : System.getProperty("java.class.path").split(File.pathSeparator)) {
            if (!entry.contains("snakeyaml") && !entry.contains("wiremock")) {
                jars.add(Path.of(entry).toUri().toURL());
            }
        }
        try (URLClassLoader application =
                new URLClassLoader(jars.toArray(URL[]::new), ClassLoader.getPlatformClassLoader())) {
            assertThat(servicesIn("services.json", application)).isEqualTo(List.of("user-service"));
            assertThatThrownBy(() -> servicesIn("services.yaml", application))
                    .rootCause()
                    .hasMessageContaining("YAML needs org.snakeyaml:snakeyaml-engine on the class path");
        }
    }

    private Object servicesIn(String file, ClassLoader application) throws ReflectiveOperationException {
        Class<?> type = application.loadClass("io.rollcall.Rollcall");
        Object rollcall = type.getMethod("connect", URI.class)
                .invoke(null, folder.resolve(file).toUri());
        try {
            return type.getMethod("services").invoke(rollcall);
        } finally {
            type.getMethod("close").invoke(rollcall);
        }
    }
}
