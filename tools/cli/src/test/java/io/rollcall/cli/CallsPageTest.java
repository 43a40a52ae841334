package io.rollcall.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Checks that every row in docs/project/tested-calls.md, and every gRPC fault in docs/project/tested-integrations.md,
 * names tests that exist.
 */
class CallsPageTest {
    private static final Path ROOT = Path.of("../..");
    private static final Pattern TEST_REFERENCE = Pattern.compile("`(\\w+Test)#(\\w+)`");

    @ParameterizedTest
    @CsvSource({
        "docs/project/tested-calls.md, ## Compared with plain OkHttp, 30",
        "docs/project/tested-integrations.md, ### Tested channel faults, 10"
    })
    void everyRowNamesTestsThatExist(String page, String heading, int minRows) throws IOException {
        List<String> rows = rows(page, heading);

        Map<String, String> tests = FaultsPageTest.tests();
        assertThat(rows).hasSizeGreaterThan(minRows);
        for (String row : rows) {
            List<MatchResult> references = TEST_REFERENCE.matcher(row).results().toList();
            assertThat(references).as(row).isNotEmpty();
            for (MatchResult test : references) {
                assertThat(tests.get(test.group(1) + ".java"))
                        .as(test.group())
                        .contains(" void " + test.group(2) + "(");
            }
        }
    }

    private static List<String> rows(String name, String heading) throws IOException {
        String page = Files.readString(ROOT.resolve(name));
        return page.substring(page.indexOf(heading))
                .lines()
                .filter(line -> line.startsWith("| ") && !line.matches("(?i).*\\| (shown|tested) by \\|"))
                .toList();
    }
}
