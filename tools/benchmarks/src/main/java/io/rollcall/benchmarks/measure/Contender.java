package io.rollcall.benchmarks.measure;

import java.io.IOException;
import java.util.DoubleSummaryStatistics;
import java.util.List;

/** One application with one workload, and its measurements. This class is not thread-safe. */
final class Contender {
    /** A shared machine's speed can halve from one second to the next, so the turns are many and short. */
    private static final int MEASURED_TURNS = 16;

    private final CallerApplication application;
    private final Workload workload;
    private final DoubleSummaryStatistics cpuMicros = new DoubleSummaryStatistics();

    Contender(CallerApplication application, Workload workload) {
        this.application = application;
        this.workload = workload;
    }

    /** Lets the contenders take turns, so that a change of the machine's speed affects them alike. */
    static void measure(List<Contender> contenders, int warmUpTurns) throws IOException {
        for (int turn = 0; turn < warmUpTurns + MEASURED_TURNS; turn++) {
            for (Contender contender : contenders) {
                CallerApplication.Cost cost = contender.application.runTurn(contender.workload);
                if (turn >= warmUpTurns) {
                    contender.cpuMicros.accept(cost.cpuMicros());
                }
            }
        }
    }

    /** Returns the mean CPU time of a call. */
    double cpuMicros() {
        return cpuMicros.getAverage();
    }
}
