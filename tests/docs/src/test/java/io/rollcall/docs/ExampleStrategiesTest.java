package io.rollcall.docs;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.loadbalancer.LoadBalancer;
import io.rollcall.loadbalancer.Selection;
import io.rollcall.loadbalancer.policy.ServicePolicy;
import io.rollcall.loadbalancer.strategy.Strategies;
import io.rollcall.loadbalancer.strategy.Strategy;
import io.rollcall.model.Outcome;
import io.rollcall.model.RequestContext;
import io.rollcall.model.ServiceInstance;
import io.rollcall.random.Randomness;
import io.rollcall.time.TimeSource;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.assertj.core.data.Offset;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Compares the strategies that authors copy with the default strategy, on virtual time. */
@Tag("extended")
class ExampleStrategiesTest {
    private static final Pattern EXAMPLE =
            Pattern.compile("(?ms)^public record (\\w+)\\(\\) implements Strategy .*?^}");
    private static final String IMPORTS = "import io.rollcall.loadbalancer.strategy.*;\nimport java.util.*;\n";
    private static final Behavior HEALTHY = new Behavior(Outcome.SUCCESS, 200);
    private static final List<Behavior> BEHAVIORS = List.of(
            HEALTHY,
            new Behavior(Outcome.OVERLOADED, 10),
            new Behavior(Outcome.SERVER_ERROR, 10),
            new Behavior(Outcome.SUCCESS, 2_000));
    private static final int DURATION_MILLIS = 400_000;

    @TempDir
    private Path classes;

    private record Behavior(Outcome outcome, long latencyMillis) {}

    private record Call(Selection selection, Outcome outcome, long endMillis) {}

    private static final class Clock implements TimeSource {
        long millis;

        @Override
        public long nanoTime() {
            return TimeUnit.MILLISECONDS.toNanos(millis);
        }

        @Override
        public long currentTimeMillis() {
            return millis;
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "docs/guides/extending.md",
                "loadbalancer/src/main/java/io/rollcall/loadbalancer/strategy/Strategy.java"
            })
    void exampleTreatsInstanceLikeDefaultStrategy(String file) throws Exception {
        Matcher example =
                EXAMPLE.matcher(Files.readString(Path.of("../..", file)).replaceAll("(?m)^ \\* ?", ""));
        assertThat(example.find()).isTrue();
        try (Recipes recipes = new Recipes(List.of(), classes)) {
            Strategy strategy = (Strategy) recipes.compile(IMPORTS + example.group(), example.group(1))
                    .getConstructor()
                    .newInstance();

            for (Behavior behavior : BEHAVIORS) {
                for (int intervalMillis : List.of(200, 10)) {
                    double defaultShare = measureShare(Strategies.leastRequest(), behavior, intervalMillis);
                    assertThat(measureShare(strategy, behavior, intervalMillis))
                            .as("%s, with a call every %d ms", behavior, intervalMillis)
                            .isCloseTo(defaultShare, Offset.offset(0.05));
                }
            }
        }
    }

    /** Returns the share of the calls that goes to the last of three instances. The other instances are healthy. */
    private static double measureShare(Strategy strategy, Behavior lastBehavior, int intervalMillis) {
        Clock clock = new Clock();
        LoadBalancer balancer = LoadBalancer.builder("db")
                .policy(ServicePolicy.builder().strategy(strategy).build())
                .randomness(Randomness.seeded(1))
                .clock(clock)
                .build();
        balancer.update(IntStream.of(1, 2, 3)
                .mapToObj(port -> ServiceInstance.named("db")
                        .host("127.0.0.1")
                        .port(port)
                        .registeredAt(port)
                        .build())
                .toList());
        PriorityQueue<Call> calls = new PriorityQueue<>(Comparator.comparingLong(Call::endMillis));
        int lastInstanceCalls = 0;
        for (; clock.millis < DURATION_MILLIS; clock.millis += 10) {
            while (!calls.isEmpty() && calls.element().endMillis() <= clock.millis) {
                Call call = calls.remove();
                call.selection().complete(call.outcome());
            }
            if (clock.millis % 250 == 0) {
                balancer.tick();
            }
            if (clock.millis % intervalMillis == 0) {
                Selection selection = balancer.select(RequestContext.empty());
                boolean isLast = selection.instance().port() == 3;
                Behavior behavior = isLast ? lastBehavior : HEALTHY;
                calls.add(new Call(selection, behavior.outcome(), clock.millis + behavior.latencyMillis()));
                lastInstanceCalls += isLast ? 1 : 0;
            }
        }
        return (double) lastInstanceCalls * intervalMillis / DURATION_MILLIS;
    }
}
