package io.rollcall.rules;

import io.rollcall.model.RollcallException;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Thrown when a rule document is rejected. The message lists the problems in document order.
 *
 * @since 0.1
 */
public final class RuleException extends RollcallException {
    private static final long serialVersionUID = 1;

    private final transient List<RuleProblem> problems;

    RuleException(List<RuleProblem> problems, int omittedCount) {
        super(formatMessage(problems, omittedCount));
        this.problems = List.copyOf(problems);
    }

    RuleException(RuleProblem problem, @Nullable Throwable cause) {
        super(formatMessage(List.of(problem), 0), cause);
        this.problems = List.of(problem);
    }

    /** Returns an unmodifiable list of 1 to 100 problems. After deserialization, the list is empty. */
    public List<RuleProblem> problems() {
        return problems == null ? List.of() : problems;
    }

    private static String formatMessage(List<RuleProblem> problems, int omittedCount) {
        int count = problems.size() + omittedCount;
        String head = count == 1 ? "" : count + " problems, no rule was accepted:\n";
        String tail = omittedCount == 0 ? "" : "\nand " + omittedCount + " more";
        return head + problems.stream().map(RuleProblem::toString).collect(Collectors.joining("\n")) + tail;
    }
}
