package io.rollcall.rules;

import io.rollcall.rules.Tree.Place;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** Collects the problems found in a document. This class is not thread-safe. */
final class Problems {
    /** The maximum number of stored problems. Additional problems are only counted. */
    private static final int MAX_STORED_PROBLEMS = 100;

    private static final int MAX_VALUE_LENGTH = 64;

    private final String source;
    private final List<RuleProblem> errors = new ArrayList<>();
    private final List<RuleProblem> warnings = new ArrayList<>();
    private int omittedCount;

    Problems(String source) {
        this.source = source;
    }

    void add(Place place, String path, String message) {
        if (errors.size() < MAX_STORED_PROBLEMS) {
            errors.add(new RuleProblem(source, place.line(), place.column(), path, message));
        } else {
            omittedCount++;
        }
    }

    void warn(Place place, String path, String message) {
        if (warnings.size() < MAX_STORED_PROBLEMS) {
            warnings.add(new RuleProblem(source, place.line(), place.column(), path, message));
        }
    }

    List<RuleProblem> warnings() {
        return warnings.stream()
                .sorted(Comparator.comparingInt(RuleProblem::line))
                .toList();
    }

    /** Returns the number of problems reported so far. */
    int count() {
        return errors.size() + omittedCount;
    }

    /**
     * Rejects the document if it has any problems.
     *
     * @throws RuleException if at least one problem was reported
     */
    void requireNone() {
        if (!errors.isEmpty()) {
            errors.sort(Comparator.comparingInt(RuleProblem::line).thenComparingInt(RuleProblem::column));
            throw new RuleException(errors, omittedCount);
        }
    }

    /** Quotes, truncates and sanitizes an untrusted string for use in a message. */
    static String quote(String text) {
        return '"' + sanitize(text) + '"';
    }

    static String sanitize(String text) {
        String excerpt = text.length() <= MAX_VALUE_LENGTH ? text : text.substring(0, MAX_VALUE_LENGTH) + "…";
        return excerpt.replaceAll("\\p{Cntrl}", "?");
    }
}
