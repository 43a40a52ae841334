package io.rollcall.rules;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rollcall.loadbalancer.policy.ServicePolicy;
import io.rollcall.model.RequestContext;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests how regular expressions in rule documents match untrusted header values. */
class RegularExpressionTest {
    private static ServicePolicy policy(String test) {
        String document = "services: {a: {routes: [{when: {x-group: " + test + "}, to: {tier: gold}}]}}";
        return Examples.policy(RuleDocument.parse(document, "rules.yaml"), "a");
    }

    private static boolean matches(String regex, String header) {
        return Objects.requireNonNull(
                        policy("{regex: '" + regex + "'}").routes().get(0).condition())
                .matches(RequestContext.of("x-group", header));
    }

    @ParameterizedTest
    @CsvSource({"beta-.*, beta-7, true", "beta, beta-7, false", "(?i)BETA, beta, true", "a|ab, ab, true"})
    void matchesOnlyWholeValue(String regex, String header, boolean expected) {
        assertThat(matches(regex, header)).isEqualTo(expected);
    }

    /** Fault: A regular expression in a rule takes seconds to match an untrusted header, or overflows the stack. */
    @ParameterizedTest
    @ValueSource(strings = {"(a+)+b", "(a|aa)*b", "(?:a|b|ab)*c", "(x?){50}x{50}"})
    @Timeout(60)
    void matchesHostileInputInLinearTime(String regex) {
        assertThat(matches(regex, "a".repeat(40))).isFalse();
        assertThat(matches(regex, "a".repeat(4_000))).isFalse();
        assertThat(matches(regex, "a".repeat(200_000))).isFalse();
    }

    @ParameterizedTest
    @ValueSource(strings = {"(?!a).*", "(a)\\\\1", "(?<=a)b", "a++", "((a{50}){50}){50}", "(abcd){1000}"})
    void rejectsPatternsUnsupportedByRe2(String regex) {
        assertThatThrownBy(() -> policy("{regex: \"" + regex + "\"}"))
                .isInstanceOf(RuleException.class)
                .hasMessageContaining("(expected: a regular expression");
    }

    /** If RE2 parsed the pattern first, it would report the unclosed group instead. */
    @Test
    void countsRepetitionsBeforeRe2ExpandsThem() {
        assertThatThrownBy(() -> policy("{regex: '((a{50}){50}){50}('}")).hasMessageContaining("fewer repetitions");
    }

    @ParameterizedTest
    @CsvSource({
        "'[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}', 123e4567-e89b-12d3-a456-426614174000",
        "'([0-9]{1,3}\\.){3}[0-9]{1,3}', 10.20.30.40",
        "'([a-z]{2,8}-){2}([0-9]+\\.){3}[a-z]{0,20}', ab-cd-1.2.3.x"
    })
    void acceptsCommonRepetitions(String regex, String header) {
        assertThat(matches(regex, header)).isTrue();
    }

    @Test
    void rejectsOverlongPattern() {
        assertThatThrownBy(() -> policy("{regex: " + "a".repeat(513) + "}")).hasMessageContaining("at most 512");
    }
}
