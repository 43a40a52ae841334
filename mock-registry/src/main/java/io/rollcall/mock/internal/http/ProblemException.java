package io.rollcall.mock.internal.http;

import io.rollcall.mock.internal.http.ProblemDetail.Kind;

/**
 * Carries an error response to the error handler. The exception has no stack trace because it does not indicate a bug.
 */
public final class ProblemException extends RuntimeException {
    private final transient ProblemDetail problem;
    private final boolean closesConnection;

    public ProblemException(Kind kind, String detail, String action) {
        this(ProblemDetail.of(kind, detail, action), false);
    }

    /** Creates an exception for an invalid field or header. */
    public ProblemException(Kind kind, String field, String value, String rule, String action) {
        this(new ProblemDetail(kind, field + ": " + value + " (expected: " + rule + ")", field, rule, action), false);
    }

    private ProblemException(ProblemDetail problem, boolean closesConnection) {
        super(problem.detail(), null, false, false);
        this.problem = problem;
        this.closesConnection = closesConnection;
    }

    /** Returns a copy of this exception that also closes the connection. */
    ProblemException withConnectionClose() {
        return new ProblemException(problem, true);
    }

    ProblemDetail problem() {
        return problem;
    }

    boolean closesConnection() {
        return closesConnection;
    }
}
