package io.rollcall.rules;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Mutates valid documents at random. Each result must either be parsed or be rejected with a reason. */
@Tag("extended")
class MutationTest {
    private static final int ROUNDS = 400;
    private static final List<String> PIECES = List.of(
            "{",
            "}",
            "[",
            "]",
            ":",
            ",",
            "\"",
            "'",
            "- ",
            "\n",
            "\t",
            "&a ",
            "*a",
            "!!int ",
            "? ",
            "|",
            ">",
            "%",
            "0",
            "-1",
            "1e9",
            "99999999999",
            "null",
            "~",
            "true",
            "any",
            "off",
            "(",
            "\\",
            "\u0000",
            "\ud800",
            "…",
            "---\n",
            "services:",
            "version:",
            "weight:",
            "<<: ",
            "10s",
            "P",
            "{}",
            "[]");

    static Stream<String> examples() {
        return Stream.of(
                "good/everything.yaml",
                "good/sample.yaml",
                "good/sample.json",
                "good/anchors.yaml",
                "istio/good/everything.yaml",
                "istio/good/user-service.yaml");
    }

    @ParameterizedTest
    @MethodSource("examples")
    void throwsOnlyRuleExceptionForMutatedInput(String example) {
        Random random = new Random(42);
        String validText = Examples.text(example);
        int rejections = 0;
        for (int i = 0; i < ROUNDS; i++) {
            String mutant = validText;
            for (int changes = 1 + random.nextInt(3); changes > 0; changes--) {
                mutant = mutate(mutant, random);
            }
            rejections += isRejected(mutant) ? 1 : 0;
        }
        assertThat(rejections).isBetween(ROUNDS / 10, ROUNDS - 1);
    }

    /** The schema must accept every document that the reader accepts. */
    private static boolean isRejected(String text) {
        try {
            RuleDocument.parse(text, "mutant", CallerIdentity.ofZone("eu-1a"));
        } catch (RuleException e) {
            assertThat(e.problems())
                    .isNotEmpty()
                    .allSatisfy(problem -> assertThat(problem.message()).isNotBlank());
            return true;
        }
        if (!text.contains("apiVersion") && !text.contains("---") && !text.contains("*")) {
            assertThat(Schema.errors(JsonTabs.replaceWithSpaces(text))).as(text).isEmpty();
        }
        return false;
    }

    private static String mutate(String text, Random random) {
        int start = random.nextInt(text.length());
        int end = Math.min(text.length(), start + 1 + random.nextInt(8));
        String piece = PIECES.get(random.nextInt(PIECES.size()));
        return switch (random.nextInt(5)) {
            case 0 -> text.substring(0, start) + piece + text.substring(start);
            case 1 -> text.substring(0, start) + text.substring(end);
            case 2 -> text.substring(0, start) + piece + text.substring(end);
            case 3 -> text.substring(0, end) + text.substring(start);
            default -> removeRandomLine(text, random);
        };
    }

    private static String removeRandomLine(String text, Random random) {
        List<String> lines = new java.util.ArrayList<>(text.lines().toList());
        if (lines.size() > 1) {
            lines.remove(random.nextInt(lines.size()));
        }
        return String.join("\n", lines) + "\n";
    }
}
