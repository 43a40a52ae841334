package io.rollcall.spring.gatewayfilters;

import io.rollcall.spring.gatewayfilters.Difference.Rule;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Rows of the table of differences in gateways.md. Add a row only if a difference cannot be removed. */
enum AllowedDifference {
    ERROR_STATUS(
            "Status of a failed call",
            difference -> difference.rule() == Rule.INTACT_RESPONSE
                    && difference.details().matches("\\[status 50.] became \\[status 50[234]]")),

    BEFORE_COMMIT(
            "Filter after the balancer",
            difference -> difference.route().equals("late beforeCommit")
                    && difference.details().equals("[x-commit: [1]] became [x-commit: [1, 1]]")),

    FAILED_RETRY(
            "Retry without a response",
            difference -> difference.rule() == Rule.NO_LOSS
                    && difference.situation() == Situation.FIRST_503_THEN_CLOSES
                    && difference.route().endsWith("SetStatus")),

    FILTER_BODY(
            "Body from a filter",
            difference -> difference.rule() == Rule.RETRIED
                    && difference.situation() != Situation.ONE_DEAD
                    && difference.route().contains("ModifyRequestBody"));

    /** The first column of the row. */
    final String title;

    private final Predicate<Difference> matcher;

    AllowedDifference(String title, Predicate<Difference> matcher) {
        this.title = title;
        this.matcher = matcher;
    }

    static boolean isAllowed(Difference difference) {
        return Stream.of(values()).anyMatch(row -> row.matcher.test(difference));
    }
}
