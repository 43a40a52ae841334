package io.rollcall.internal;

/** Provides advice for failures that are caused by a bug in Rollcall or by a class path conflict. */
public final class NextStep {
    private static final int MAX_CAUSE_DEPTH = 20;

    private NextStep() {}

    /** Returns the advice to put after "Next:" in a message about {@code failure}. */
    public static String forFailure(Throwable failure) {
        Throwable e = failure;
        for (int depth = 0; depth < MAX_CAUSE_DEPTH && e != null; depth++) {
            if (e instanceof LinkageError) {
                return "the class path has another version of a library than the SDK needs; mvn dependency:tree shows"
                        + " where it comes from";
            }
            e = e.getCause();
        }
        return "report this";
    }
}
