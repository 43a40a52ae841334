package io.rollcall.loadbalancer.internal.text;

/** Provides advice for unexpected failures: exhausted memory, a class path conflict or a bug in Rollcall. */
public final class NextStep {
    private static final int MAX_CAUSE_DEPTH = 20;

    private NextStep() {}

    /** Returns the advice to put after "Next:" in a message about {@code failure}. */
    public static String forFailure(Throwable failure) {
        Throwable e = failure;
        for (int depth = 0; depth < MAX_CAUSE_DEPTH && e != null; depth++) {
            if (e instanceof OutOfMemoryError) {
                return "check the process's limits for memory and threads";
            }
            if (e instanceof LinkageError) {
                return "the class path has another version of a library than the SDK needs; mvn dependency:tree shows"
                        + " where it comes from";
            }
            e = e.getCause();
        }
        return "report this as a bug";
    }
}
