package io.rollcall.loadbalancer.strategy;

import io.rollcall.loadbalancer.internal.algorithm.LatencyAverage;
import io.rollcall.model.Outcome;
import io.rollcall.model.RequestContext;
import java.time.Duration;
import java.util.Locale;

/**
 * Of a few instances drawn at random, the one likely to respond soonest: its latency, as a {@linkplain LatencyAverage
 * peak EWMA}, times the calls it has in flight and this one (Finagle, tower).
 *
 * <p>Failures are left to the health score. An instance without a sample gets its fair share and no more: it ties with
 * any that is not slow, until its first call is in flight; then it waits for that call's outcome. A call that did not
 * succeed only shows that a response would have taken longer: so an instance that hangs is avoided although its callers
 * gave up, and no instance looks faster than it is. The average is stored when a call ends and decays with each tick,
 * so that a slow instance is eventually tried again.
 */
record PeakEwma(double decayNanos, double initialNanos, int choices) implements Strategy {
    /** The cost of a call to an instance without a sample whose first call is in flight: more than any latency. */
    private static final double UNSAMPLED = Duration.ofDays(1).toNanos();

    PeakEwma(PeakEwmaOptions options) {
        this((double) options.decay.toNanos(), (double) options.initial.toNanos(), options.choices);
    }

    @Override
    public String name() {
        return "peak-ewma";
    }

    @Override
    public boolean timed() {
        return true;
    }

    @Override
    public boolean balancesLoad() {
        return true;
    }

    @Override
    public Picker compile(Candidates candidates) {
        return new Soonest(candidates, choices, initialNanos);
    }

    @Override
    public void finished(FinishedCall call) {
        LatencyAverage average = average(call.candidate());
        double latencyNanos = call.latencyNanos();
        if (call.outcome() != Outcome.SUCCESS) {
            average.recordAtLeast(latencyNanos, call.endNanos(), decayNanos, initialNanos);
        } else {
            average.record(latencyNanos, call.endNanos(), decayNanos);
        }
    }

    @Override
    public void tick(Candidate candidate, long nowNanos) {
        average(candidate).decay(nowNanos, decayNanos);
    }

    @Override
    public String describe(Candidate candidate, RequestContext request) {
        double latency = average(candidate).nanos();
        int inFlight = candidate.inFlight();
        String cost = latency == LatencyAverage.UNKNOWN
                ? "cost unknown"
                : String.format(Locale.ROOT, "cost %.1f ms", latency * (inFlight + 1) / 1e6);
        return cost + ", " + inFlight + " in flight";
    }

    private static LatencyAverage average(Candidate candidate) {
        return candidate.memory(LatencyAverage.class, LatencyAverage::new);
    }

    private static final class Soonest extends PowerOfChoices {
        private final LatencyAverage[] averages;
        private final double[] perWeight;
        private final boolean equalWeights;
        private final double initialNanos;

        Soonest(Candidates candidates, int choices, double initialNanos) {
            super(candidates, choices);
            this.averages = candidates.list().stream().map(PeakEwma::average).toArray(LatencyAverage[]::new);
            this.perWeight = perWeight(candidates.weights());
            this.equalWeights = candidates.equalWeights();
            this.initialNanos = initialNanos;
        }

        @Override
        int better(int challenger, int holder) {
            long cost = Double.doubleToRawLongBits(Math.abs(cost(challenger, handicap(challenger, holder))));
            long toBeat = Double.doubleToRawLongBits(cost(holder, 1));
            int mask = (int) ((cost - toBeat & ~toBeat) >> 63);
            return holder ^ ((holder ^ challenger) & mask);
        }

        /**
         * The holder was drawn by weight. A challenger of another weight must be clearly faster, or idle instances
         * would share the calls equally.
         */
        private double handicap(int challenger, int holder) {
            if (equalWeights) {
                return 1;
            }
            double ratio = perWeight[challenger] / perWeight[holder];
            return Math.max(ratio, Math.min(2, 1 / ratio));
        }

        /**
         * The cost of a call now. Below 0 for a candidate without a sample: it is equal to any of lower cost than that
         * amount, and cheaper than any of higher cost.
         */
        private double cost(int index, double thisCall) {
            double load = load(index) * perWeight[index];
            double latency = averages[index].nanos();
            return latency == LatencyAverage.UNKNOWN ? unknown(load) : latency * (load + thisCall);
        }

        private double unknown(double load) {
            return load == 0 ? -initialNanos : UNSAMPLED * (load + 1);
        }
    }
}
