package io.rollcall.rules;

import io.rollcall.loadbalancer.route.RequestMatch;
import io.rollcall.loadbalancer.route.RequestMatch.Attribute;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * Reads the condition of a route. In a mapping, all attributes must match. In a list of mappings, at least one mapping
 * must match.
 */
final class MatchReader {
    private static final int MAX_CONDITIONS = 50;

    private MatchReader() {}

    static void read(Value value, Consumer<RequestMatch> consumer) {
        List<RequestMatch> any = new ArrayList<>();
        value.oneOrMore(MAX_CONDITIONS, each -> all(each, any::add));
        any.stream().reduce(RequestMatch::or).ifPresent(consumer);
    }

    private static void all(Value value, Consumer<RequestMatch> consumer) {
        List<RequestMatch> all = new ArrayList<>();
        value.entries(
                MAX_CONDITIONS,
                (name, test) -> test.take(() -> {
                    Attribute attribute = RequestMatch.attribute(AttributeName.of(name));
                    one(attribute, test, all::add);
                }));
        all.stream().reduce(RequestMatch::and).ifPresent(consumer);
    }

    private static void one(Attribute attribute, Value test, Consumer<RequestMatch> consumer) {
        if (test.isList()) {
            consumer.accept(attribute.in(texts(test)));
        } else if (test.isMapping()) {
            tests(attribute, test, consumer);
        } else {
            test.textOrEmpty(
                    "a string, a list of strings, or a mapping of is, prefix, regex, in, notIn, present or absent",
                    text -> consumer.accept(attribute.is(text)));
        }
    }

    private static void tests(Attribute attribute, Value test, Consumer<RequestMatch> consumer) {
        if (test.isEmptyMapping()) {
            test.reportExpected("one of is, prefix, regex, in, notIn, present, absent");
        }
        test.fields(fields -> fields.read("is", v -> v.textOrEmpty(text -> consumer.accept(attribute.is(text))))
                .read("prefix", v -> v.text(text -> consumer.accept(attribute.prefix(text))))
                .read("regex", v -> regex(v, regex -> consumer.accept(regex.matches(attribute))))
                .read("in", v -> consumer.accept(attribute.in(texts(v))))
                .read("notIn", v -> consumer.accept(attribute.notIn(texts(v))))
                .read("present", v -> onlyTrue(v, () -> consumer.accept(attribute.present())))
                .read("absent", v -> onlyTrue(v, () -> consumer.accept(attribute.absent()))));
    }

    static void regex(Value value, Consumer<LinearRegex> consumer) {
        value.text("a regular expression", pattern -> {
            try {
                consumer.accept(LinearRegex.of(pattern));
            } catch (IllegalArgumentException e) {
                value.reportExpected(String.valueOf(e.getMessage()));
            }
        });
    }

    static String[] texts(Value list) {
        List<String> texts = new ArrayList<>();
        list.items(
                1_000,
                item -> item.textOrEmpty(text -> {
                    if (texts.contains(text)) {
                        item.reportExpected("no duplicate values");
                    } else {
                        texts.add(text);
                    }
                }));
        return texts.toArray(String[]::new);
    }

    static void onlyTrue(Value value, Runnable then) {
        value.flag(flag -> {
            if (flag) {
                then.run();
            } else {
                value.reportExpected("true, or omit the key");
            }
        });
    }
}
