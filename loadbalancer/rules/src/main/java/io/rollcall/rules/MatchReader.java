package io.rollcall.rules;

import io.rollcall.loadbalancer.route.RequestMatch;
import io.rollcall.loadbalancer.route.RequestMatch.Attribute;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Reads the condition of a route. In a mapping, all attributes must match. In a list of mappings, at least one mapping
 * must match.
 */
final class MatchReader {
    private static final int MAX_CONDITIONS = 50;

    private MatchReader() {}

    static Optional<RequestMatch> read(Value value) {
        List<RequestMatch> alternatives = new ArrayList<>();
        value.oneOrMore(MAX_CONDITIONS, item -> readConditions(item).ifPresent(alternatives::add));
        return alternatives.stream().reduce(RequestMatch::or);
    }

    private static Optional<RequestMatch> readConditions(Value value) {
        List<RequestMatch> conditions = new ArrayList<>();
        value.entries(
                MAX_CONDITIONS, (name, test) -> test.runChecked(() -> readCondition(name, test, conditions::add)));
        return conditions.stream().reduce(RequestMatch::and);
    }

    private static void readCondition(String name, Value test, Consumer<RequestMatch> consumer) {
        Attribute attribute = RequestMatch.attribute(AttributeName.of(name));
        if (test.isList()) {
            consumer.accept(attribute.in(readStrings(test)));
        } else if (test.isMapping()) {
            readOperators(attribute, test, consumer);
        } else {
            test.textOrEmpty(
                    "a string, a list of strings, or a mapping of is, prefix, regex, in, notIn, present or absent",
                    text -> consumer.accept(attribute.is(text)));
        }
    }

    private static void readOperators(Attribute attribute, Value test, Consumer<RequestMatch> consumer) {
        if (test.isEmptyMapping()) {
            test.reportExpected("one of is, prefix, regex, in, notIn, present, absent");
        }
        test.fields(fields -> fields.read("is", v -> v.textOrEmpty(text -> consumer.accept(attribute.is(text))))
                .read("prefix", v -> v.text(text -> consumer.accept(attribute.prefix(text))))
                .read("regex", v -> readRegex(v, regex -> consumer.accept(regex.matches(attribute))))
                .read("in", v -> consumer.accept(attribute.in(readStrings(v))))
                .read("notIn", v -> consumer.accept(attribute.notIn(readStrings(v))))
                .read("present", v -> requireTrue(v, () -> consumer.accept(attribute.present())))
                .read("absent", v -> requireTrue(v, () -> consumer.accept(attribute.absent()))));
    }

    static void readRegex(Value value, Consumer<LinearRegex> consumer) {
        value.text("a regular expression", pattern -> {
            try {
                consumer.accept(LinearRegex.of(pattern));
            } catch (IllegalArgumentException e) {
                value.reportExpected(String.valueOf(e.getMessage()));
            }
        });
    }

    static String[] readStrings(Value list) {
        List<String> strings = new ArrayList<>();
        for (Value item : list.asList(1_000)) {
            item.textOrEmpty(text -> {
                if (strings.contains(text)) {
                    item.reportExpected("no duplicate values");
                } else {
                    strings.add(text);
                }
            });
        }
        return strings.toArray(String[]::new);
    }

    static void requireTrue(Value value, Runnable action) {
        value.flag(flag -> {
            if (flag) {
                action.run();
            } else {
                value.reportExpected("true, or omit the key");
            }
        });
    }
}
