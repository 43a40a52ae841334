package io.rollcall.wasm;

import io.rollcall.loadbalancer.LoadBalancer;
import io.rollcall.loadbalancer.policy.ServicePolicy;
import io.rollcall.loadbalancer.strategy.Strategies;
import io.rollcall.loadbalancer.strategy.Strategy;
import io.rollcall.model.RequestContext;
import io.rollcall.model.ServiceInstance;
import io.rollcall.time.TimeSource;
import io.rollcall.wasm.ModuleName.Source;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;

/**
 * The result of testing a module before deployment. The check loads the module like a service does, and runs it with 1
 * to 1,000 instances. Use this class to test a custom strategy. {@code rollcall wasm check FILE} prints the same
 * result.
 *
 * <pre>{@code
 * assertThat(ModuleCheck.of(Path.of("p2c.wasm")).problems()).isEmpty();
 * }</pre>
 *
 * @param file the module's file
 * @param problems the reasons why a service would reject or disable the module, or an empty list if the module works
 * @param pickNanos the duration of a pick among 10 instances in nanoseconds, or 0 if there are problems
 * @param leastRequestNanos the duration of a {@code least-request} pick in nanoseconds, for comparison
 * @since 0.1
 */
public record ModuleCheck(Path file, List<String> problems, double pickNanos, double leastRequestNanos) {
    private static final List<Integer> FLEET_SIZES = List.of(1, 2, 10, 1_000);
    private static final int TYPICAL_FLEET_SIZE = 10;
    private static final int PICKS = 10_000;
    private static final int ROUNDS = 200;
    private static final int KEYS = 100;

    /** Creates a result with an unmodifiable copy of {@code problems}. */
    public ModuleCheck {
        problems = List.copyOf(problems);
    }

    /** Checks the module in {@code file}. The check takes about one second, or less if it finds a problem. */
    public static ModuleCheck of(Path file) {
        Objects.requireNonNull(file, "file");
        List<String> loadProblems = findLoadProblems(file);
        if (!loadProblems.isEmpty()) {
            return new ModuleCheck(file, loadProblems, 0, 0);
        }
        Source source = Source.of(file);
        ModuleFile module = new ModuleFile(source, Runnable::run);
        Strategy strategy = new WasmStrategy(
                new ModuleName(source, ServiceInstance.named("caller").port(1).build()), module);
        for (int instances : FLEET_SIZES) {
            measurePicks(createBalancer(strategy, instances));
            StrategyModule activeModule = module.module();
            String failure = activeModule == null ? module.failure() : activeModule.failure();
            if (failure != null) {
                return new ModuleCheck(file, List.of(failure + " (among " + instances + " instances)"), 0, 0);
            }
        }
        LoadBalancer wasmBalancer = createBalancer(strategy, TYPICAL_FLEET_SIZE);
        LoadBalancer leastRequest = createBalancer(Strategies.leastRequest(), TYPICAL_FLEET_SIZE);
        double wasmNanos = Double.MAX_VALUE;
        double leastRequestNanos = Double.MAX_VALUE;
        for (int round = 0; round < ROUNDS; round++) { // Alternate the two, so that machine noise affects both equally.
            wasmNanos = Math.min(wasmNanos, measurePicks(wasmBalancer));
            leastRequestNanos = Math.min(leastRequestNanos, measurePicks(leastRequest));
        }
        return new ModuleCheck(file, List.of(), wasmNanos, leastRequestNanos);
    }

    private static List<String> findLoadProblems(Path file) {
        try {
            StrategyModule.loadInterpreted(ModuleFile.readContent(file));
            return List.of();
        } catch (ModuleException e) {
            return e.problems();
        } catch (IOException e) {
            return List.of("file: " + e + " (expected: readable)");
        }
    }

    private static LoadBalancer createBalancer(Strategy strategy, int instances) {
        LoadBalancer balancer = LoadBalancer.builder("checked")
                .policy(ServicePolicy.builder().strategy(strategy).build())
                .build();
        balancer.update(IntStream.range(0, instances)
                .mapToObj(i -> ServiceInstance.named("checked")
                        .id("i-" + i)
                        .host("10.0.0.1")
                        .port(1 + i)
                        .version("1." + i % 3)
                        .zone("zone-" + i % 3)
                        .build())
                .toList());
        return balancer;
    }

    /** Runs a batch of picks and returns the average duration in nanoseconds. */
    private static double measurePicks(LoadBalancer balancer) {
        RequestContext[] requests = IntStream.range(0, KEYS)
                .mapToObj(i -> RequestContext.keyed("key-" + i))
                .toArray(RequestContext[]::new);
        TimeSource time = TimeSource.system();
        long startNanos = time.nanoTime();
        for (int i = 0; i < PICKS; i++) {
            ServiceInstance unused = balancer.choose(requests[i % KEYS]);
        }
        return (double) (time.nanoTime() - startNanos) / PICKS;
    }
}
