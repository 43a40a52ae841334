package io.rollcall.loadbalancer;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.Balancers;
import io.rollcall.Fleet;
import io.rollcall.loadbalancer.policy.ServicePolicy;
import io.rollcall.loadbalancer.strategy.Candidate;
import io.rollcall.loadbalancer.strategy.Candidates;
import io.rollcall.loadbalancer.strategy.DelegatingStrategy;
import io.rollcall.loadbalancer.strategy.Picker;
import io.rollcall.loadbalancer.strategy.Strategies;
import io.rollcall.loadbalancer.strategy.Strategy;
import io.rollcall.model.Outcome;
import io.rollcall.model.RequestContext;
import io.rollcall.random.Randomness;
import io.rollcall.time.TimeSource;
import io.rollcall.time.VirtualTime;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests that a wrapper keeps the behavior of its delegate. */
class WrappedStrategyTest {
    static Stream<String> builtInStrategies() {
        return Strategies.names().stream().filter(name -> !name.equals("newest"));
    }

    /** With equal seeds, any difference in weights, statistics, keys or retries changes the sequence of attempts. */
    @ParameterizedTest
    @MethodSource("builtInStrategies")
    void makesSameAttemptsAsDelegate(String name) {
        Strategy delegate =
                name.equals("maglev") ? Strategies.maglev(options -> options.tableSize(101)) : Strategies.named(name);

        assertThat(recordAttempts(new Wrapper(new Wrapper(delegate, () -> {}), () -> {})))
                .isEqualTo(recordAttempts(delegate));
    }

    private static List<String> recordAttempts(Strategy strategy) {
        VirtualTime time = new VirtualTime();
        LoadBalancer balancer =
                Balancers.of(ServicePolicy.builder().strategy(strategy).hashKey("x-user"), Fleet.of(5), time);
        List<String> attempts = new ArrayList<>();
        for (int i = 0; i < 400; i++) {
            Selection first = balancer.select(RequestContext.of("x-user", "u" + i % 50));
            Selection retry = first.next().orElseThrow();
            attempts.add(first.instance().id() + " " + retry.instance().id());
            retry.abandon();
            time.advance(Duration.ofMillis(first.instance().id().equals("i0") ? 200 : 10));
            first.complete(first.instance().id().equals("i1") && i % 3 > 0 ? Outcome.SERVER_ERROR : Outcome.SUCCESS);
        }
        balancer.explain(RequestContext.empty()).candidates().forEach(candidate -> attempts.add(candidate.stats()));
        return attempts;
    }

    @Test
    void forwardsEveryOptionalMethod() {
        assertThat(Stream.of(DelegatingStrategy.class.getDeclaredMethods()).map(Method::getName))
                .containsAll(Stream.of(Strategy.class.getMethods())
                        .filter(Method::isDefault)
                        .map(Method::getName)
                        .toList());
    }

    @Test
    void keepsHashKeyInOwnListOfCandidates() {
        ServicePolicy.Builder policy = ServicePolicy.builder().strategy(new WithoutFirst(Strategies.rendezvous()));
        LoadBalancer balancer = Balancers.of(policy.hashKey("x-user"), Fleet.of(5));
        balancer.setPolicy(policy.hashKey("x-session").build());

        assertThat(Stream.generate(() -> balancer.choose(RequestContext.of("x-session", "7")))
                        .limit(50)
                        .distinct())
                .hasSize(1);
    }

    private record WithoutFirst(Strategy inner) implements Strategy {
        @Override
        public String name() {
            return "without-first";
        }

        @Override
        public Picker compile(Candidates all) {
            return inner.compile(new Part(all.list().subList(1, all.size()), all, all.randomness(), all.time()));
        }
    }

    private record Part(List<Candidate> list, Candidates all, Randomness randomness, TimeSource time)
            implements Candidates {
        @Override
        public <T> T keep(Class<T> type, Supplier<T> factory) {
            return all.keep(type, factory);
        }
    }
}
