package io.rollcall.loadbalancer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.rollcall.Fleet;
import io.rollcall.loadbalancer.event.LoadBalancerListener;
import io.rollcall.loadbalancer.policy.ServicePolicy;
import io.rollcall.loadbalancer.route.Subset;
import io.rollcall.loadbalancer.strategy.Candidate;
import io.rollcall.loadbalancer.strategy.Candidates;
import io.rollcall.loadbalancer.strategy.FinishedCall;
import io.rollcall.loadbalancer.strategy.Picker;
import io.rollcall.loadbalancer.strategy.Strategy;
import io.rollcall.model.Outcome;
import io.rollcall.model.RequestContext;
import io.rollcall.model.ServiceInstance;
import io.rollcall.model.ServiceSnapshot;
import io.rollcall.model.UnconfirmedInstances;
import io.rollcall.random.Randomness;
import io.rollcall.time.VirtualTime;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Makes each callback into application code fail, and checks that the failure stays small. */
class CallbackFailuresTest {
    private static final RequestContext REQUEST =
            RequestContext.of("x-tenant", "acme").and("x-lane", "pr-1");
    private static final Set<String> NEEDED_BY_CALLS = Set.of("pick", "lookup");

    private final VirtualTime time = new VirtualTime();
    private final List<String> warnings = new ArrayList<>();
    private final List<String> events = new ArrayList<>();
    private String brokenCallback = "";
    private boolean throwsError;

    /** A new method of these interfaces gets a row automatically. */
    static Stream<Arguments> callbacks() {
        Stream<String> methods = Stream.of(Strategy.class, Picker.class, LoadBalancerListener.class)
                .flatMap(type -> Stream.of(type.getMethods()))
                .map(Method::getName);
        return Stream.concat(methods, Stream.of("lookup", "comparator", "probe", "onConnectionRefused"))
                .flatMap(callback -> Stream.of(Arguments.of(callback, false), Arguments.of(callback, true)));
    }

    @ParameterizedTest(name = "{0}, throws an Error: {1}")
    @MethodSource("callbacks")
    void failureIsLoggedOnceAndFailsOnlyWhatDependsOnIt(String callback, boolean throwsError) {
        this.brokenCallback = callback;
        this.throwsError = throwsError;
        LoadBalancer balancer = createBalancer();

        for (int round = 0; round < 2; round++) {
            ejectAndRestoreAll(balancer);
            Throwable failure = catchThrowable(() -> callWithRetry(balancer));
            assertThat(failure != null).as("call failed: %s", failure).isEqualTo(NEEDED_BY_CALLS.contains(callback));
            assertThatExceptionOfType(NoInstanceException.class).isThrownBy(balancer::choose);
            assertThat(balancer.explain(REQUEST).toString()).doesNotContain("unreachable", "panic");
        }

        assertThat(balancer.isIdle())
                .as("no call is in flight, and no instance is ejected")
                .isTrue();
        assertThat(events).contains("onInstanceReturned", "onFinished");
        if (callback.equals("compile")) { // This failure goes to the listener and the logger, with each recovery.
            assertThat(balancer.explain(REQUEST).toString()).contains("broken compile");
        } else {
            assertThat(warnings)
                    .singleElement()
                    .asString()
                    .startsWith("users: ")
                    .contains("broken " + callback);
        }
    }

    @Test
    void completesCallIfExecutorAndLogFail() {
        LoadBalancer balancer = LoadBalancer.builder(Fleet.SERVICE)
                .clock(time)
                .randomness(Randomness.seeded(1))
                .executor(task -> {
                    throw new RejectedExecutionException();
                })
                .warningLog(line -> {
                    throw new IllegalStateException();
                })
                .build();
        balancer.update(Fleet.of(2));

        balancer.select(REQUEST).complete(Outcome.CONNECTION_REFUSED);

        assertThat(balancer.isIdle()).isTrue();
    }

    private static void callWithRetry(LoadBalancer balancer) {
        Selection first = balancer.select(REQUEST);
        first.complete(Outcome.CANCELLED);
        try (Selection retry = first.next().orElseThrow()) {
            retry.responded(Outcome.SUCCESS);
            retry.transferred(10);
        }
    }

    private void ejectAndRestoreAll(LoadBalancer balancer) {
        List<ServiceInstance> instances = balancer.snapshot().instances();
        for (int i = 0; i < 10; i++) {
            balancer.select(RequestContext.empty(), instances.get(0))
                    .orElseThrow()
                    .complete(Outcome.SERVER_ERROR);
        }
        for (ServiceInstance instance : instances) {
            balancer.select(RequestContext.empty(), instance).orElseThrow().complete(Outcome.CONNECTION_REFUSED);
        }
        for (int i = 0; i < 20; i++) {
            time.advance(Duration.ofSeconds(1));
            balancer.tick();
        }
    }

    private LoadBalancer createBalancer() {
        LoadBalancerListener listener = (LoadBalancerListener) Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {LoadBalancerListener.class},
                (proxy, method, arguments) -> {
                    events.add(method.getName());
                    return run(method.getName(), null);
                });
        LoadBalancer balancer = LoadBalancer.builder(Fleet.SERVICE)
                .policy(ServicePolicy.builder()
                        .strategy(new BreakableStrategy())
                        .laneHeader("x-lane")
                        .require(Subset.metadata("zone").sameAs("x-tenant", tenant -> run("lookup", "a")))
                        .prefer(Subset.first("equal", (first, second) -> run("comparator", 0)))
                        .build())
                .listener(listener)
                .probe(instance -> run("probe", CompletableFuture.completedFuture(true)))
                .onConnectionRefused(instance -> run("onConnectionRefused", true))
                .warningLog(warnings::add)
                .clock(time)
                .randomness(Randomness.seeded(1))
                .build();
        balancer.update(ServiceSnapshot.of(Fleet.SERVICE, Fleet.inZone("a", 3))
                .withUnconfirmed(new UnconfirmedInstances(Set.of("a-1"), Set.of(), Set.of())));
        return balancer;
    }

    private <T extends @Nullable Object> T run(String callback, T result) {
        if (!callback.equals(brokenCallback)) {
            return result;
        }
        if (throwsError) {
            throw new NoClassDefFoundError("broken " + callback);
        }
        throw new IllegalStateException("broken " + callback);
    }

    private final class BreakableStrategy implements Strategy {
        @Override
        public String name() {
            return run("name", "breakable");
        }

        @Override
        public Picker compile(Candidates candidates) {
            Candidate first = run("compile", candidates.list().get(0));
            return new Picker() {
                @Override
                public Candidate pick(RequestContext request) {
                    return run("pick", first);
                }

                @Override
                public Candidate peek(RequestContext request) {
                    return run("peek", first);
                }

                /** Returns a tried candidate, which is a mistake too. */
                @Override
                public Candidate pickOther(RequestContext request, Predicate<Candidate> tried) {
                    return run("pickOther", first);
                }
            };
        }

        @Override
        public boolean balancesLoad() {
            return run("balancesLoad", true);
        }

        @Override
        public boolean hashesKeys() {
            return run("hashesKeys", false);
        }

        @Override
        public boolean timed() {
            return run("timed", true);
        }

        @Override
        public void finished(FinishedCall call) {
            run("finished", true);
        }

        @Override
        public void tick(Candidate candidate, long nowNanos) {
            run("tick", true);
        }

        @Override
        public String failure() {
            return run("failure", "has lost its file");
        }

        @Override
        public String describe(Candidate candidate, RequestContext request) {
            return run("describe", "fine");
        }
    }
}
