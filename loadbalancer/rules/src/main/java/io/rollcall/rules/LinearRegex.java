package io.rollcall.rules;

import com.google.re2j.Pattern;
import com.google.re2j.PatternSyntaxException;
import io.rollcall.loadbalancer.route.RequestMatch;
import io.rollcall.loadbalancer.route.RequestMatch.Attribute;
import java.util.regex.MatchResult;

/**
 * An immutable RE2 regular expression, as used by Istio. Matching time grows only linearly with the expression size and
 * with the input length, so untrusted input is safe.
 */
final class LinearRegex {
    private static final int MAX_LENGTH = 512;
    private static final int MAX_PROGRAM_SIZE = 2_000;
    /** The maximum size of an expression after its repetitions are expanded. This limits compile time and memory. */
    private static final int MAX_EXPANDED_SIZE = 50_000;

    /**
     * Matches a repetition such as {@code {2,5}}. Group 1 captures a closing parenthesis directly before the
     * repetition. Group 2 captures the maximum count.
     */
    private static final java.util.regex.Pattern REPETITION =
            java.util.regex.Pattern.compile("(\\)?)\\{(?:\\d+,)?(\\d{1,4})");
    /** Inputs longer than this never match. */
    private static final int MAX_INPUT_LENGTH = 4_096;

    private final Pattern pattern;

    private LinearRegex(Pattern pattern) {
        this.pattern = pattern;
    }

    /**
     * Compiles a regular expression.
     *
     * @throws IllegalArgumentException if the expression is invalid or too large. The message states the violated rule.
     */
    static LinearRegex of(String text) {
        if (text.length() > MAX_LENGTH) {
            throw new IllegalArgumentException("a regular expression of at most " + MAX_LENGTH + " characters");
        }
        try {
            Pattern pattern = estimateExpandedSize(text) > MAX_EXPANDED_SIZE ? null : Pattern.compile(text);
            if (pattern == null || pattern.programSize() > MAX_PROGRAM_SIZE) {
                throw new IllegalArgumentException("a regular expression with fewer repetitions");
            }
            return new LinearRegex(pattern);
        } catch (PatternSyntaxException e) {
            throw new IllegalArgumentException("a regular expression of RE2; " + e.getDescription(), e);
        }
    }

    /**
     * Estimates the size of the expression after RE2 has expanded repetitions such as {@code a{3}}. The estimate
     * assumes that all repeated groups are nested.
     */
    private static double estimateExpandedSize(String text) {
        double characters = text.length();
        double groups = 1;
        for (MatchResult repetition : REPETITION.matcher(text).results().toList()) {
            int count = Math.max(1, Integer.parseInt(repetition.group(2)));
            if (repetition.group(1).isEmpty()) {
                characters += count;
            } else {
                groups *= count;
            }
        }
        return characters * groups;
    }

    /** Returns a condition that matches if the whole attribute matches this expression. */
    RequestMatch matches(Attribute attribute) {
        return attribute.satisfies("matches " + pattern, this::matches);
    }

    /** Returns a condition that matches if the attribute is missing or does not match this expression. */
    RequestMatch doesNotMatch(Attribute attribute) {
        return attribute.absent().or(attribute.satisfies("does not match " + pattern, text -> !matches(text)));
    }

    private boolean matches(String text) {
        return text.length() <= MAX_INPUT_LENGTH && pattern.matches(text);
    }
}
