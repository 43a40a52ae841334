package io.rollcall.docs;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** docs/reference/versioning.md promises exactly what the modules export. */
class VersioningPageTest {
    private static final Pattern EXPORT = Pattern.compile("exports (io\\.rollcall[\\w.]*);");
    private static final Pattern PACKAGE = Pattern.compile("`(io\\.rollcall[\\w.]*)`");

    @ParameterizedTest
    @CsvSource(
            value = {
                "loadbalancer, loadbalancer",
                "registry-spi, registries/spi",
                "sdk-core, sdk-core",
                "rules, loadbalancer/rules",
                "wasm, loadbalancer/wasm",
                "mock-registry, mock-registry",
                "mock-registry-junit, mock-registry/junit"
            })
    void listsExportedPackages(String module, String folder) throws IOException {
        String page = Files.readString(Path.of("../..", "docs/reference/versioning.md"));
        String descriptor = Files.readString(Path.of("../..", folder, "src", "main", "java", "module-info.java"));
        String row = page.lines()
                .filter(line -> line.strip().startsWith("| `rollcall-" + module + "`"))
                .findFirst()
                .orElseThrow();

        assertThat(findAll(PACKAGE, row)).isEqualTo(findAll(EXPORT, descriptor));
    }

    private static Set<String> findAll(Pattern pattern, String text) {
        Set<String> matches = new TreeSet<>();
        for (Matcher matcher = pattern.matcher(text); matcher.find(); ) {
            matches.add(matcher.group(1));
        }
        return matches;
    }
}
