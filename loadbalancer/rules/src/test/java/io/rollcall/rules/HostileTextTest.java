package io.rollcall.rules;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the parser with malicious input. */
class HostileTextTest {

    @Test
    void countsExpandedSizeOfAliases() {
        StringBuilder document = new StringBuilder("a0: &a0 [lol]\n");
        for (int i = 1; i < 30; i++) {
            String previousAlias = "*a" + (i - 1);
            document.append("a%d: &a%d [%s]\n"
                    .formatted(
                            i,
                            i,
                            String.join(
                                    ", ", previousAlias, previousAlias, previousAlias, previousAlias, previousAlias)));
        }

        assertThat(parseErrorMessage(document.toString())).contains("too many values (expected: at most 50000");
    }

    @Test
    void rejectsRecursiveAlias() {
        assertThat(parseErrorMessage("services: &a {b: *a}"))
                .contains("x:1:18: *a (expected: a previously defined anchor)");
    }

    @Test
    void rejectsDeepNesting() {
        assertThat(parseErrorMessage("[".repeat(500_000)))
                .contains("x:1:34: nested too deep (expected: at most 32 levels)");
        assertThat(parseErrorMessage("a: ".repeat(100))).startsWith("x:1:");
    }

    @Test
    void rejectsOversizedDocument() {
        assertThat(parseErrorMessage("#" + "a".repeat(1 << 20)))
                .isEqualTo("x: more than 1 MiB (expected: at most 1 MiB; split the document)");
    }

    @Test
    void rejectsTooManyServices() {
        String services =
                IntStream.rangeClosed(0, 1_000).mapToObj(i -> "s" + i + ": {}").collect(Collectors.joining(", "));

        assertThat(parseErrorMessage("services: {" + services + "}"))
                .contains("a mapping (expected: a mapping with 1 to 1000 entries)");
    }

    @Test
    void reportsAtMostHundredProblems() {
        String services = IntStream.range(0, 500).mapToObj(i -> "s" + i + ": 1").collect(Collectors.joining(", "));
        RuleException exception = catchThrowableOfType(
                RuleException.class, () -> RuleDocument.parse("services: {" + services + "}", "x"));

        assertThat(exception.problems()).hasSize(100);
        assertThat(exception).hasMessageStartingWith("500 problems").hasMessageEndingWith("and 400 more");
    }

    @Test
    void truncatesAndSanitizesValuesInMessages() {
        assertThat(parseErrorMessage("services: {a: {drainingAsLastResort: \"\\e[2J" + "x".repeat(500) + "\"}}"))
                .contains("\"?[2J" + "x".repeat(60) + "…\" (expected: true or false");
    }

    @Test
    void reportsPositionOfIllegalCharacters() {
        assertThat(parseErrorMessage("services:\n  a: \u0000")).startsWith("x:2:6: not YAML or JSON: ");
    }

    @Test
    void rejectsBinaryInput(@TempDir Path folder) throws IOException {
        Path file = Files.write(folder.resolve("rules.yaml"), new byte[] {'a', (byte) 0xff});
        RuleException exception = catchThrowableOfType(RuleException.class, () -> RuleDocument.load(file));

        assertThat(exception)
                .hasMessageEndingWith(
                        "rules.yaml: not UTF-8 (expected: YAML or JSON in UTF-8, or in UTF-16 with a byte order mark)");
    }

    private static String parseErrorMessage(String text) {
        RuleException exception = catchThrowableOfType(RuleException.class, () -> RuleDocument.parse(text, "x"));
        assertThat(exception).isNotNull();
        return String.valueOf(exception.getMessage());
    }
}
