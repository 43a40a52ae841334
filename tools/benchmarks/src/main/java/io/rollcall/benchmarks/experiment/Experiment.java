package io.rollcall.benchmarks.experiment;

import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** A measurement that a command can run by name. */
public interface Experiment {

    /** Runs the experiment and returns its results. Progress messages go to {@code progress}. */
    List<MeasuredValue> run(Consumer<String> progress) throws Exception;

    /** Returns an experiment that runs this experiment and then {@code next}, and reports the results of both. */
    default Experiment andThen(Experiment next) {
        return progress -> Stream.concat(run(progress).stream(), next.run(progress).stream())
                .toList();
    }
}
