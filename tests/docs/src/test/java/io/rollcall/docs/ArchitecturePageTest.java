package io.rollcall.docs;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.testing.process.SourceFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The architecture page and the page about upgrades name types that exist, and few types share a name. */
class ArchitecturePageTest {
    private static final Path PAGE = Path.of("../..", "docs/project/architecture.md");
    private static final Path UPGRADE_PAGE = PAGE.resolveSibling("upgrading-dependencies.md");
    private static final Pattern TYPE = Pattern.compile("[`\\[{]([A-Z][a-z]+(?:[A-Z][a-z]+)+)[`\\]}]");

    @Test
    @Tag("extended")
    void everyTypeNamedOnThePagesExists() throws IOException {
        Set<String> types = new HashSet<>(types());
        SourceFiles.findIn(Path.of("../.."), ".*Test\\.java")
                .forEach(file -> types.add(type(file.getFileName().toString())));
        // The pages also name these types of other libraries, and one of tests/kit.
        types.addAll(List.of(
                "IllegalArgumentException",
                "InetAddress",
                "MockServletContext",
                "OkHttpClient",
                "RestClient",
                "RestTemplate",
                "SocketTimeoutException",
                "SpringBootTestContextBootstrapper",
                "ThreadRules",
                "WebClient"));
        String text = Files.readString(PAGE) + Files.readString(UPGRADE_PAGE);

        assertThat(TYPE.matcher(text).results().map(type -> type.group(1)))
                .hasSizeGreaterThan(30)
                .allSatisfy(type -> assertThat(types).contains(type));
    }

    /** Without benchmarks, examples, which users copy, and classes that Spring Boot 3 needs in place of others. */
    @Test
    void typeNamesAreUnique() throws IOException {
        List<String> names = sources()
                .filter(
                        file -> !file.matches(
                                "../../(tools/benchmarks|examples|tests/spring-apps|tests/other-frameworks|sdk-spring-starter/boot3)/.*"))
                .map(ArchitecturePageTest::type)
                .filter(name -> !name.endsWith("-info"))
                .toList();

        assertThat(names)
                .filteredOn(name -> Collections.frequency(names, name) > 1)
                .as("on both sides of the contract ")
                .isSubsetOf("Departure", "Experimental", "HostRule", "Internal", "Lease");
    }

    @Test
    void isLinkedFromIndexAndContributingGuide() throws IOException {
        for (String page : List.of("docs/README.md", "CONTRIBUTING.md")) {
            assertThat(Files.readString(Path.of("../..", page)))
                    .containsPattern("\\((docs/)?project/architecture\\.md\\)");
        }
    }

    private static Set<String> types() throws IOException {
        return sources().map(ArchitecturePageTest::type).collect(Collectors.toSet());
    }

    private static String type(String file) {
        return file.substring(file.lastIndexOf('/') + 1, file.length() - ".java".length());
    }

    private static Stream<String> sources() throws IOException {
        return SourceFiles.findIn(Path.of("../.."), ".*\\.java").stream()
                .map(file -> file.toString().replace('\\', '/'))
                .filter(file -> file.contains("/src/main/java/"));
    }
}
