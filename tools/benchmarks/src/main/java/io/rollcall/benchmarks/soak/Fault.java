package io.rollcall.benchmarks.soak;

/**
 * A temporary fault.
 *
 * @param kind the name of the fault in the report
 * @param target the affected host or network
 * @param start starts the fault
 * @param stop stops the fault
 */
record Fault(String kind, String target, Runnable start, Runnable stop) {

    @Override
    public String toString() {
        return kind + " " + target;
    }
}
