package io.rollcall.loadbalancer.strategy;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.Fleet;
import io.rollcall.model.Outcome;
import io.rollcall.model.RequestContext;
import io.rollcall.model.ServiceInstance;
import io.rollcall.random.Randomness;
import io.rollcall.time.TimeSource;
import io.rollcall.time.VirtualTime;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Uses the strategy interface directly, because the effect of a tick must not depend on its caller. */
class PeakEwmaTickTest {
    private static final RequestContext ANY = RequestContext.empty();

    private final VirtualTime time = new VirtualTime();
    private final List<Candidate> candidates =
            Fleet.of(2).stream().<Candidate>map(IdleCandidate::new).toList();
    private final Strategy strategy = Strategies.peakEwma();
    private final Picker picker = strategy.compile(new FakeCandidates(candidates, time));

    private int countPicksOfFirst(int picks) {
        int count = 0;
        for (int i = 0; i < picks; i++) {
            count += picker.pick(ANY) == candidates.get(0) ? 1 : 0;
        }
        return count;
    }

    private void recordCall(int index, long millis) {
        strategy.finished(
                new FakeCall(candidates.get(index), ANY, Outcome.SUCCESS, millis * 1_000_000, time.nanoTime()));
    }

    private record FakeCall(
            Candidate candidate, RequestContext request, Outcome outcome, long latencyNanos, long endNanos)
            implements FinishedCall {}

    @Test
    void triesSlowInstanceAgainAfterLatencyDecays() {
        recordCall(0, 2_000);
        recordCall(1, 5);
        assertThat(countPicksOfFirst(100)).isZero();

        for (int second = 0; second < 70; second++) {
            time.advance(Duration.ofSeconds(1));
            candidates.forEach(candidate -> strategy.tick(candidate, time.nanoTime()));
            recordCall(1, 5);
        }
        assertThat(countPicksOfFirst(100)).isEqualTo(100);
    }

    @Test
    void neverTriesSlowInstanceAgainWithoutTicks() {
        recordCall(0, 2_000);
        recordCall(1, 5);
        time.advance(Duration.ofMinutes(10));

        assertThat(countPicksOfFirst(100)).isZero();
    }

    @Test
    void tickLeavesUnknownLatencyUnknown() {
        time.advance(Duration.ofMinutes(10));
        candidates.forEach(candidate -> strategy.tick(candidate, time.nanoTime()));

        assertThat(strategy.describe(candidates.get(0), ANY)).startsWith("cost unknown");
    }

    private static final class IdleCandidate implements Candidate {
        private final ServiceInstance instance;
        private @Nullable Object memory;

        IdleCandidate(ServiceInstance instance) {
            this.instance = instance;
        }

        @Override
        public ServiceInstance instance() {
            return instance;
        }

        @Override
        public double weight() {
            return instance.weight();
        }

        @Override
        public int inFlight() {
            return 0;
        }

        @Override
        public <T> T memory(Class<T> type, Supplier<T> factory) {
            Object existingState = memory;
            T state = type.isInstance(existingState) ? type.cast(existingState) : factory.get();
            memory = state;
            return state;
        }
    }

    private record FakeCandidates(List<Candidate> list, TimeSource time) implements Candidates {
        @Override
        public <T> T keep(Class<T> type, Supplier<T> factory) {
            return factory.get();
        }

        @Override
        public Randomness randomness() {
            return Randomness.seeded(1);
        }
    }
}
