package io.rollcall.benchmarks.experiment;

import java.util.List;
import java.util.function.Consumer;

/** A measurement that a command can run by name. */
public interface Experiment {

    /** Runs the experiment and returns its results. Progress messages go to {@code progress}. */
    List<MeasuredValue> run(Consumer<String> progress) throws Exception;
}
