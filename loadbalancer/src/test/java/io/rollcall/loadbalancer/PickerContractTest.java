package io.rollcall.loadbalancer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.rollcall.Balancers;
import io.rollcall.Fleet;
import io.rollcall.loadbalancer.policy.ServicePolicy;
import io.rollcall.loadbalancer.route.Route;
import io.rollcall.loadbalancer.route.Subset;
import io.rollcall.loadbalancer.strategy.Candidate;
import io.rollcall.loadbalancer.strategy.Candidates;
import io.rollcall.loadbalancer.strategy.Picker;
import io.rollcall.loadbalancer.strategy.Strategies;
import io.rollcall.loadbalancer.strategy.Strategy;
import io.rollcall.model.RequestContext;
import io.rollcall.model.ServiceInstance;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

/** A picker must return one of its candidates. Any other result is reported as an error of the strategy. */
class PickerContractTest {
    private static final List<ServiceInstance> FLEET = Fleet.of(2);

    @Test
    void rejectsNullPick() {
        assertPickRejected(candidates -> request -> nullCandidate(), "null");
    }

    @Test
    @SuppressWarnings("NullAway") // The null is deliberate.
    void rejectsNullPicker() {
        LoadBalancer balancer = Balancers.of(strategy(candidates -> null), FLEET);

        assertThat(balancer.explain(RequestContext.empty()).toString())
                .contains("strategy own for users: compile returned null instead of a picker");
    }

    @Test
    void rejectsCandidateOfAnotherClass() {
        assertPickRejected(
                candidates ->
                        request -> new DecoratedCandidate(candidates.list().get(0)),
                DecoratedCandidate.class.getName());
    }

    @Test
    void rejectsCandidateOfAnotherService() {
        List<Candidate> retainedCandidates = new ArrayList<>();
        Strategy retainingStrategy = strategy(candidates -> {
            retainedCandidates.addAll(candidates.list());
            return request -> retainedCandidates.get(0);
        });
        Balancers.of(retainingStrategy, List.of(Fleet.instance("elsewhere").build()));

        LoadBalancer balancer = Balancers.of(retainingStrategy, FLEET);

        assertThatIllegalStateException()
                .isThrownBy(balancer::choose)
                .withMessageContaining("its picker returned elsewhere of users");
    }

    @Test
    void rejectsCandidateExcludedByRoute() {
        List<Candidate> retainedCandidates = new ArrayList<>();
        Strategy retainingStrategy = strategy(candidates -> {
            candidates.list().stream()
                    .filter(c -> "1.0.0".equals(c.instance().version()))
                    .forEach(retainedCandidates::add);
            return request -> retainedCandidates.get(0);
        });
        LoadBalancer balancer = Balancers.of(
                ServicePolicy.builder().strategy(retainingStrategy).route(Route.to(Subset.version("2.x"))),
                List.of(
                        Fleet.instance("old").version("1.0.0").build(),
                        Fleet.instance("new").version("2.0.0").build()));

        assertThatIllegalStateException()
                .isThrownBy(balancer::choose)
                .withMessageContaining("its picker returned old of users");
    }

    @Test
    void allowsStrategyToDecorateAnother() {
        Strategy decorator = strategy(candidates -> {
            Picker delegate = Strategies.roundRobin().compile(candidates);
            return request -> delegate.pick(request);
        });

        assertThat(Balancers.shares(Balancers.of(decorator, FLEET), 10))
                .containsEntry("i0", 5)
                .containsEntry("i1", 5);
    }

    @Test
    void sharesStrategyObjectBetweenServices() {
        for (Supplier<Strategy> factory : List.<Supplier<Strategy>>of(
                Strategies::roundRobin, Strategies::leastRequest, Strategies::peakEwma, Strategies::maglev)) {
            Strategy sharedStrategy = factory.get();
            LoadBalancer firstBalancer = Balancers.of(sharedStrategy, Fleet.inZone("a", 3));
            LoadBalancer secondBalancer = Balancers.of(sharedStrategy, Fleet.inZone("b", 3));

            assertThat(Balancers.shares(firstBalancer, 30).keySet()).allMatch(id -> id.startsWith("a-"));
            assertThat(Balancers.shares(secondBalancer, 30).keySet()).allMatch(id -> id.startsWith("b-"));
        }
    }

    private static void assertPickRejected(Function<Candidates, Picker> compiler, String description) {
        LoadBalancer balancer = Balancers.of(strategy(compiler), FLEET);
        assertThatIllegalStateException()
                .isThrownBy(balancer::choose)
                .withMessageStartingWith("strategy own for users: its picker returned ")
                .withMessageContaining(description)
                .withMessageContaining("(expected: one of the candidates that it was compiled for)");
    }

    private static Strategy strategy(Function<Candidates, Picker> compiler) {
        return new Strategy() {
            @Override
            public String name() {
                return "own";
            }

            @Override
            public Picker compile(Candidates candidates) {
                return compiler.apply(candidates);
            }
        };
    }

    @SuppressWarnings("NullAway") // The null is deliberate.
    private static Candidate nullCandidate() {
        return null;
    }

    /** A wrapped candidate, which a strategy may inspect but must not return. */
    private record DecoratedCandidate(Candidate delegate) implements Candidate {
        @Override
        public ServiceInstance instance() {
            return delegate.instance();
        }

        @Override
        public double weight() {
            return delegate.weight();
        }

        @Override
        public int inFlight() {
            return delegate.inFlight();
        }

        @Override
        public <T> T memory(Class<T> type, Supplier<T> initial) {
            return delegate.memory(type, initial);
        }
    }
}
