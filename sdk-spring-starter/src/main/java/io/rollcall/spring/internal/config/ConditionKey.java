package io.rollcall.spring.internal.config;

import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The parts of a flat property key in a map of conditions. For example, {@code require[1].zone.in[0]} has the key
 * {@code 1.zone.in.0}.
 *
 * @param itemIndex the index in a list of conditions, or null if the conditions are written as a map
 * @param attribute the metadata key or request attribute, which may contain dots, as in {@code port.grpc}
 * @param operator the operator as a rule file spells it, or null if the key has none
 * @param valueIndex the index in a list of values, or null if the condition has one value
 */
record ConditionKey(
        @Nullable Integer itemIndex,
        String attribute,
        @Nullable String operator,
        @Nullable Integer valueIndex) {

    private static final Pattern PARTS = Pattern.compile(
            "(?:(?<item>\\d{1,3})\\.)?(?<attribute>.*?)"
                    + "(?:\\.(?<operator>is|in|prefix|regex|notIn|not-?in|sameAs|same[-.]?as|present|absent))?"
                    + "(?:\\.(?<value>\\d{1,4}))?",
            Pattern.DOTALL);

    /** Maps the relaxed spellings of operators. An environment variable's {@code SAME_AS} becomes {@code same.as}. */
    private static final Map<String, String> OPERATOR_ALIASES =
            Map.of("not-in", "notIn", "notin", "notIn", "same-as", "sameAs", "sameas", "sameAs", "same.as", "sameAs");

    static ConditionKey parse(String key) {
        Matcher parts = PARTS.matcher(key);
        if (!parts.matches()) {
            throw new AssertionError("The pattern matches every string.");
        }
        String operator = parts.group("operator");
        return new ConditionKey(
                parseIndex(parts.group("item")),
                parts.group("attribute"),
                operator == null ? null : OPERATOR_ALIASES.getOrDefault(operator, operator),
                parseIndex(parts.group("value")));
    }

    private static @Nullable Integer parseIndex(@Nullable String digits) {
        return digits == null ? null : Integer.valueOf(digits);
    }

    ConditionKey withAttribute(String newAttribute) {
        return new ConditionKey(itemIndex, newAttribute, operator, valueIndex);
    }

    /** Returns whether the value is the name of a {@code Subset} bean. */
    boolean namesBean() {
        return attribute.equals("named") && operator == null;
    }

    /** Returns whether the value is the name of a request attribute. */
    boolean isSameAs() {
        return "sameAs".equals(operator);
    }

    /** Returns the flat key. */
    @Override
    public String toString() {
        return Stream.of(itemIndex, attribute, operator, valueIndex)
                .filter(Objects::nonNull)
                .map(String::valueOf)
                .collect(Collectors.joining("."));
    }
}
