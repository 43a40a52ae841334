package io.rollcall.rules;

import io.rollcall.rules.Tree.Place;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** Collects the problems found in a document. This class is not thread-safe. */
final class Problems {
    /** The maximum number of stored problems. Additional problems are only counted. */
    private static final int MAX_KEPT = 100;

    private static final int MAX_SHOWN = 64;

    private final String source;
    private final List<RuleProblem> list = new ArrayList<>();
    private final List<RuleProblem> warnings = new ArrayList<>();
    private int left;

    Problems(String source) {
        this.source = source;
    }

    void add(Place place, String path, String message) {
        if (list.size() < MAX_KEPT) {
            list.add(new RuleProblem(source, place.line(), place.column(), path, message));
        } else {
            left++;
        }
    }

    void warn(Place place, String path, String message) {
        if (warnings.size() < MAX_KEPT) {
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
        return list.size() + left;
    }

    /**
     * Rejects the document if it has any problems.
     *
     * @throws RuleException if at least one problem was reported
     */
    void requireNone() {
        if (!list.isEmpty()) {
            list.sort(Comparator.comparingInt(RuleProblem::line).thenComparingInt(RuleProblem::column));
            throw new RuleException(list, left);
        }
    }

    /** Quotes, truncates and sanitizes an untrusted string for use in a message. */
    static String quote(String text) {
        return '"' + printable(text) + '"';
    }

    static String printable(String text) {
        String cut = text.length() <= MAX_SHOWN ? text : text.substring(0, MAX_SHOWN) + "…";
        return cut.replaceAll("\\p{Cntrl}", "?");
    }
}
