package io.rollcall.benchmarks.simulator.random;

import java.util.Locale;

/** What happens to a small service in an everyday scenario. */
enum Situation {
    STEADY,
    ROLLING_UPDATE,
    BLUE_GREEN,
    ONE_REPLICA_UPDATE,
    /** The traffic rises, and an autoscaler follows. */
    TRAFFIC_SPIKE,
    SCALING_AHEAD_OF_PEAK,
    DATABASE_STALL,
    LONG_GC_PAUSES,
    BATCH_BURSTS,
    CRASH_AND_RESTART,
    BAD_INSTANCE,
    OPEN_STREAMS;

    /** Returns the situation of the scenario with the given number. */
    static Situation of(int number) {
        return values()[number % values().length];
    }

    /** Returns whether all instances can become overloaded together, so that there is nowhere to fail over to. */
    boolean isIncident() {
        return this == TRAFFIC_SPIKE || this == DATABASE_STALL || this == BATCH_BURSTS;
    }

    String label() {
        return name().toLowerCase(Locale.ROOT).replace('_', ' ');
    }
}
