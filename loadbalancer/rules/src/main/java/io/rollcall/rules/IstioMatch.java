package io.rollcall.rules;

import io.rollcall.loadbalancer.route.RequestMatch;
import io.rollcall.loadbalancer.route.RequestMatch.Attribute;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;

/** Reads the {@code match} list of an Istio HTTP route. A request must satisfy all conditions of at least one entry. */
final class IstioMatch {
    private static final int MAX_CONDITIONS = 50;
    private static final List<String> UNSUPPORTED_KEYS =
            List.of("scheme", "authority", "port", "sourceLabels", "sourceNamespace", "gateways", "statPrefix");

    private IstioMatch() {}

    /** Returns the route's condition, or empty if all requests match. */
    static Optional<RequestMatch> read(Value match) {
        List<RequestMatch> alternatives = new ArrayList<>();
        boolean matchesAll = false;
        for (Value item : match.asList(MAX_CONDITIONS)) {
            List<RequestMatch> conditions = new ArrayList<>();
            item.fields(fields -> readConditions(fields, conditions::add));
            matchesAll |= conditions.isEmpty();
            conditions.stream().reduce(RequestMatch::and).ifPresent(alternatives::add);
        }
        return matchesAll ? Optional.empty() : alternatives.stream().reduce(RequestMatch::or);
    }

    private static void readConditions(Fields match, Consumer<RequestMatch> consumer) {
        UNSUPPORTED_KEYS.forEach(
                key -> match.rejectKey(key, "only the request's method, uri, headers and query can be matched"));
        match.read("name", v -> v.text(name -> {}))
                .read("ignoreUriCase", IstioMatch::requireCaseSensitivePaths)
                .read("uri", v -> readStringMatch(RequestMatch.path(), v, consumer))
                .read("method", v -> readStringMatch(RequestMatch.method(), v, consumer))
                .read("headers", v -> readNamedMatches(v, RequestMatch::attribute, consumer))
                .read("queryParams", v -> readNamedMatches(v, RequestMatch::query, consumer))
                .read("withoutHeaders", v -> readNegatedMatches(v, consumer));
    }

    private static void requireCaseSensitivePaths(Value ignoreUriCase) {
        if (ignoreUriCase.asFlag().orElse(false)) {
            ignoreUriCase.reportExpected("false; paths are case-sensitive, so use a regex with (?i) instead");
        }
    }

    private static void readNamedMatches(
            Value tests, Function<String, Attribute> attribute, Consumer<RequestMatch> consumer) {
        tests.entries(MAX_CONDITIONS, (name, test) -> {
            if (test.isEmptyMapping()) {
                consumer.accept(attribute.apply(name).present());
            } else {
                readStringMatch(attribute.apply(name), test, consumer);
            }
        });
    }

    private static void readStringMatch(Attribute attribute, Value test, Consumer<RequestMatch> consumer) {
        test.fields(fields -> requireSingleOperator(fields)
                .read("exact", v -> v.textOrEmpty(text -> consumer.accept(attribute.is(text))))
                .read("prefix", v -> v.text(text -> consumer.accept(attribute.prefix(text))))
                .read("regex", v -> MatchReader.readRegex(v, regex -> consumer.accept(regex.matches(attribute)))));
    }

    private static void readNegatedMatches(Value tests, Consumer<RequestMatch> consumer) {
        tests.entries(MAX_CONDITIONS, (name, test) -> readNegatedMatch(RequestMatch.attribute(name), test, consumer));
    }

    /** Reads a {@code withoutHeaders} condition. A request without the header always satisfies this condition. */
    private static void readNegatedMatch(Attribute attribute, Value test, Consumer<RequestMatch> consumer) {
        if (test.isEmptyMapping()) {
            consumer.accept(attribute.absent());
            return;
        }
        test.fields(fields -> requireSingleOperator(fields)
                .read("exact", v -> v.textOrEmpty(text -> consumer.accept(attribute.notIn(text))))
                .read("prefix", v -> v.text(text -> consumer.accept(doesNotStartWith(attribute, text))))
                .read("regex", v -> MatchReader.readRegex(v, regex -> consumer.accept(regex.doesNotMatch(attribute)))));
    }

    private static RequestMatch doesNotStartWith(Attribute attribute, String prefix) {
        return attribute
                .absent()
                .or(attribute.satisfies("does not begin with " + prefix, text -> !text.startsWith(prefix)));
    }

    private static Fields requireSingleOperator(Fields test) {
        if (Stream.of("exact", "prefix", "regex").filter(test::has).count() != 1) {
            test.owner().reportExpected("one of exact, prefix, regex");
        }
        return test;
    }
}
