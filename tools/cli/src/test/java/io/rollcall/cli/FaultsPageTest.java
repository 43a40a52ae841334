package io.rollcall.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.testing.process.SourceFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The page of faults names every row, and tests that exist and say which row they show. */
class FaultsPageTest {
    private static final Path ROOT = Path.of("../..");
    private static final Pattern ROW = Pattern.compile("(?m)^\\| (F\\d\\d) \\|.*$");
    private static final Pattern TEST_REFERENCE = Pattern.compile("`(\\w+Test)#(\\w+)`");

    @Test
    void listsEachRowOnceInOrder() throws IOException {
        assertThat(rows())
                .extracting(row -> row.group(1))
                .containsExactlyInAnyOrderElementsOf(IntStream.rangeClosed(1, rows().size())
                        .mapToObj("F%02d"::formatted)
                        .toList());
        assertThat(Files.readString(ROOT.resolve("docs/project/faults.md")).split("\n## "))
                .allSatisfy(section -> assertThat(ROW.matcher(section).results())
                        .extracting(row -> row.group(1))
                        .isSorted());
    }

    @Test
    void everyRowNamesTaggedTest() throws IOException {
        Map<String, String> tests = tests();
        for (MatchResult row : rows()) {
            List<MatchResult> references =
                    TEST_REFERENCE.matcher(row.group()).results().toList();
            assertThat(references)
                    .as(row.group(1))
                    .isNotEmpty()
                    .allSatisfy(test -> assertThat(tests)
                            .hasEntrySatisfying(
                                    test.group(1) + ".java",
                                    source -> assertThat(source).contains(" void " + test.group(2) + "(")));
            assertThat(references)
                    .as("tests tagged %s", row.group(1))
                    .anySatisfy(test -> assertThat(
                                    annotations(tests.getOrDefault(test.group(1) + ".java", ""), test.group(2)))
                            .contains("@Tag(\"" + row.group(1) + "\")"));
        }
    }

    /** Returns the source between the previous method and this one. */
    private static String annotations(String source, String method) {
        String precedingSource = source.substring(0, source.indexOf(" void " + method + "("));
        return precedingSource.substring(precedingSource.lastIndexOf("\n    }\n") + 1);
    }

    private static List<MatchResult> rows() throws IOException {
        return ROW.matcher(Files.readString(ROOT.resolve("docs/project/faults.md")))
                .results()
                .toList();
    }

    /** The source of each test class of all modules, by its file's name. */
    static Map<String, String> tests() throws IOException {
        return SourceFiles.findIn(ROOT, ".*Test\\.java").stream()
                .collect(Collectors.toMap(
                        file -> file.getFileName().toString(),
                        FaultsPageTest::text,
                        (first, second) -> first + second));
    }

    private static String text(Path file) {
        try {
            return Files.readString(file);
        } catch (IOException e) {
            throw new AssertionError(file + " cannot be read", e);
        }
    }
}
