package io.rollcall.benchmarks.experiment;

import java.nio.file.Path;

/** An experiment that needs the libraries of the Maven profile {@code peers}. Found through {@code ServiceLoader}. */
public interface PeerExperiment extends Experiment {

    /** Returns the name that selects this experiment on the command line. */
    String name();

    /**
     * Returns an experiment that also measures the build in {@code checkout}. The default implementation ignores the
     * checkout.
     */
    default Experiment beside(Path checkout) {
        return this;
    }
}
