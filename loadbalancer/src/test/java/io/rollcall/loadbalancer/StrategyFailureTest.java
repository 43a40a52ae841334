package io.rollcall.loadbalancer;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.Fleet;
import io.rollcall.loadbalancer.event.LoadBalancerListener;
import io.rollcall.loadbalancer.event.StrategyFailureEvent;
import io.rollcall.loadbalancer.policy.ServicePolicy;
import io.rollcall.loadbalancer.strategy.Candidate;
import io.rollcall.loadbalancer.strategy.Candidates;
import io.rollcall.loadbalancer.strategy.Picker;
import io.rollcall.loadbalancer.strategy.Strategy;
import io.rollcall.model.RequestContext;
import io.rollcall.random.Randomness;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Tests how a strategy with an external dependency reports that it cannot pick. */
class StrategyFailureTest {
    private final DependentStrategy strategy = new DependentStrategy();
    private final List<StrategyFailureEvent> events = new ArrayList<>();
    private final List<String> warnings = new ArrayList<>();
    private final LoadBalancer balancer = LoadBalancer.builder(Fleet.SERVICE)
            .randomness(Randomness.seeded(1))
            .policy(ServicePolicy.builder().strategy(strategy).build())
            .warningLog(warnings::add)
            .listener(new LoadBalancerListener() {
                @Override
                public void onStrategyFailure(StrategyFailureEvent event) {
                    events.add(event);
                }
            })
            .build();

    @Test
    void reportsAndExplainsStrategyFailureOnce() {
        balancer.update(List.of(Fleet.instance("one").build()));
        balancer.tick();
        assertThat(events).isEmpty();

        strategy.failure = "has lost its file; chance picks instead";
        balancer.tick();
        balancer.tick();

        assertThat(events)
                .containsExactly(new StrategyFailureEvent(
                        Fleet.SERVICE, "dependent", "has lost its file; chance picks instead"));
        assertThat(balancer.explain(RequestContext.empty()).toString())
                .contains("strategy dependent has lost its file; chance picks instead");
    }

    @Test
    void reportsStrategyRecovery() {
        strategy.failure = "has lost its file";
        balancer.tick();

        strategy.failure = null;
        balancer.tick();

        assertThat(events).last().isEqualTo(new StrategyFailureEvent(Fleet.SERVICE, "dependent", null));
    }

    @Test
    void writesFailedCompilationToTheWarningLogOnce() {
        strategy.isBroken = true;

        balancer.update(Fleet.of(1));
        balancer.update(Fleet.of(2));

        assertThat(warnings).singleElement().asString().contains("dependent for users failed to compile", "no table");
    }

    private static final class DependentStrategy implements Strategy {
        private @Nullable String failure;
        private boolean isBroken;

        @Override
        public String name() {
            return "dependent";
        }

        @Override
        public Picker compile(Candidates candidates) {
            if (isBroken) {
                throw new IllegalStateException("no table");
            }
            Candidate first = candidates.list().get(0);
            return request -> first;
        }

        @Override
        public @Nullable String failure() {
            return failure;
        }
    }
}
