package io.rollcall.benchmarks.experiment;

/**
 * An experiment that needs the third-party libraries from the Maven profile {@code peers}. Implementations are loaded
 * with {@code ServiceLoader}.
 */
public interface PeerExperiment extends Experiment {

    /** Returns the name that selects this experiment on the command line. */
    String name();
}
