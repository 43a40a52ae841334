package io.rollcall.benchmarks.simulator.random;

/** Defines when one result is clearly worse than another. */
enum Tolerance {
    /** For injected faults. Many calls fail with any balancer, so a difference must exceed chance. */
    FAULTS {
        @Override
        boolean failsMore(Measurement result, Measurement baseline) {
            double standardError = Math.sqrt((result.failureShare() + baseline.failureShare()) / result.calls());
            return result.failureShare() > 1.15 * baseline.failureShare() + 0.003
                    && result.failureShare() - baseline.failureShare() > 3 * standardError;
        }

        @Override
        boolean isSlower(Measurement result, Measurement baseline) {
            return result.p99Millis() > 1.5 * baseline.p99Millis() + 10
                    || result.p50Millis() > 1.3 * baseline.p50Millis() + 5;
        }
    },
    /** For everyday situations. A few failed calls matter, and so does the time that failed calls have waited. */
    EVERYDAY {
        @Override
        boolean failsMore(Measurement result, Measurement baseline) {
            return result.failures() > 1.25 * baseline.failures() + Math.max(3, 0.001 * result.calls());
        }

        @Override
        boolean isSlower(Measurement result, Measurement baseline) {
            return result.p99WaitMillis() > 1.5 * baseline.p99WaitMillis() + 20;
        }
    };

    abstract boolean failsMore(Measurement result, Measurement baseline);

    abstract boolean isSlower(Measurement result, Measurement baseline);

    /** Returns whether {@code result} is clearly worse. Being slower is not a loss if clearly fewer calls fail. */
    boolean isWorse(Measurement result, Measurement baseline) {
        return failsMore(result, baseline) || (isSlower(result, baseline) && !failsMore(baseline, result));
    }
}
