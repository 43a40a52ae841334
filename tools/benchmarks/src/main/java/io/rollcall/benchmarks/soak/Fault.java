package io.rollcall.benchmarks.soak;

/**
 * A temporary fault.
 *
 * @param kind the name of the fault in the report
 * @param where the affected host or network
 * @param begin starts the fault
 * @param end stops the fault
 */
record Fault(String kind, String where, Runnable begin, Runnable end) {

    @Override
    public String toString() {
        return kind + " " + where;
    }
}
