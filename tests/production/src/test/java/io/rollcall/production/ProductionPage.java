package io.rollcall.production;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads the settings from the page and its manifests, so that the test has no copy of them. */
final class ProductionPage {
    static final String TEXT = TextFiles.read(Path.of("../../docs/guides/production.md"));
    static final Path MANIFESTS = Path.of("../../examples/kubernetes");
    private static final String MANIFEST = TextFiles.read(MANIFESTS.resolve("order-service.yaml"));
    static final String LIVENESS_PATH = find(MANIFEST, "livenessProbe:.*?path: ([^,]+)");
    static final String READINESS_PATH = find(MANIFEST, "readinessProbe:.*?path: ([^,]+)");
    static final Duration GRACE_PERIOD =
            Duration.ofSeconds(Long.parseLong(find(MANIFEST, "terminationGracePeriodSeconds: (\\d+)")));

    private ProductionPage() {}

    /**
     * Returns the common YAML, followed by the block of a registry. If the system property {@code production.omit}
     * names a key, that key's line is left out, to show that the test fails without it. {@code production.add} adds a
     * line in the same way.
     */
    static String applicationYaml(String registry, Map<String, String> replacements) {
        String yaml = yamlBelow("application.yaml") + yamlBelow(registry);
        for (Map.Entry<String, String> replacement : replacements.entrySet()) {
            assertThat(yaml).contains(replacement.getKey());
            yaml = yaml.replace(replacement.getKey(), replacement.getValue());
        }
        String addedLine = System.getProperty("production.add");
        if (addedLine != null) {
            yaml += "---\n" + addedLine + "\n";
        }
        String omittedKey = System.getProperty("production.omit");
        if (omittedKey == null) {
            return yaml;
        }
        String line = "(?m)^ *" + Pattern.quote(omittedKey) + ":.*\n";
        assertThat(yaml).containsPattern(line);
        return yaml.replaceAll(line, "");
    }

    private static String yamlBelow(String heading) {
        return find("# " + heading + "\n.*?```yaml\n(.*?)```");
    }

    static String find(String regex) {
        return find(TEXT, regex);
    }

    /** Returns the first group of the first match. A dot also matches a line break. */
    static String find(String text, String regex) {
        Matcher matcher = Pattern.compile(regex, Pattern.DOTALL).matcher(text);
        assertThat(matcher.find()).as("a match for %s", regex).isTrue();
        return matcher.group(1);
    }
}
