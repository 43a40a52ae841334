package io.rollcall.spring.apps;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that the applications match docs/integrations/spring.md and the versions in docs/reference/versioning.md. */
class DocumentedAppsTest {
    private static final Path APPS = Path.of("..");
    private static final Path DOCS = Path.of("../../..", "docs");

    @ParameterizedTest
    @ValueSource(strings = {"boot-4.0", "boot-4.1"})
    void dependencyMatchesDocumentation(String module) throws IOException {
        List<String> dependencies = Poms.dependencies(findCodeBlock("xml", "rollcall-spring-boot-starter"));

        assertThat(dependencies).hasSize(1).isSubsetOf(Poms.dependencies(Poms.read(module)));
    }

    @Test
    void callerMatchesDocumentation() throws IOException {
        String source = Files.readString(Path.of("..", "src/main/java/com/example/orders/Users.java"));

        assertThat(stripWhitespace(source)).contains(stripWhitespace(findCodeBlock("java", "class Users")));
    }

    @Test
    void supportedVersionsMatchTestedApplications() throws IOException {
        assertThat(findRow("Spring Boot")).contains(versionsOf("spring-boot-starter-parent"));
        assertThat(findRow("Spring Cloud")).contains(versionsOf("spring-cloud-dependencies"));
    }

    /** Returns the page's code block that contains {@code marker}. */
    private static String findCodeBlock(String language, String marker) throws IOException {
        return Pattern.compile("(?ms)^```" + language + "\n(.*?)^```")
                .matcher(Files.readString(DOCS.resolve("integrations/spring.md")))
                .results()
                .map(block -> block.group(1))
                .filter(block -> block.contains(marker))
                .findFirst()
                .orElseThrow();
    }

    private static String findRow(String title) throws IOException {
        return Files.readAllLines(DOCS.resolve("reference/versioning.md")).stream()
                .filter(line -> line.startsWith("| " + title + " |"))
                .findFirst()
                .orElseThrow();
    }

    private static SortedSet<String> versionsOf(String artifact) throws IOException {
        Pattern version = Pattern.compile("<artifactId>" + artifact + "</artifactId>\\s*<version>([^<]+)<");
        SortedSet<String> versions = new TreeSet<>();
        try (Stream<Path> modules = Files.walk(APPS, 1)) {
            for (Path pom : modules.map(module -> module.resolve("pom.xml"))
                    .filter(Files::exists)
                    .toList()) {
                version.matcher(Files.readString(pom))
                        .results()
                        .map((MatchResult match) -> match.group(1))
                        .forEach(versions::add);
            }
        }
        return versions;
    }

    private static String stripWhitespace(String code) {
        return code.replaceAll("\\s+", "");
    }
}
