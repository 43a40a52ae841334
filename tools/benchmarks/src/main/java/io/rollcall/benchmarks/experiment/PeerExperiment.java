package io.rollcall.benchmarks.experiment;

import java.nio.file.Path;

/**
 * An experiment that needs the third-party libraries from the Maven profile {@code peers}. Implementations are loaded
 * with {@code ServiceLoader}.
 */
public interface PeerExperiment extends Experiment {

    /** Returns the name that selects this experiment on the command line. */
    String name();

    /**
     * Returns an experiment that also measures another Rollcall build, which is in the directory {@code checkout}. The
     * default implementation ignores {@code checkout}.
     */
    default Experiment beside(Path checkout) {
        return this;
    }
}
