package io.rollcall.loadbalancer.strategy;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.ServiceLoader;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * Factory methods for the built-in load balancing strategies. Start with {@link #leastRequest()}, which is the default.
 * Use {@link #peakEwma()} if instances differ in speed. Use {@link #smoothWeightedRoundRobin()} if traffic must match
 * the weights exactly. Use {@link #ringHash()} or {@link #maglev()} if equal keys must go to the same instance.
 *
 * <pre>{@code
 * ServicePolicy.builder().strategy(Strategies.maglev(o -> o.boundedLoad(1.25))).hashKey("user-id").build()
 * }</pre>
 *
 * <p>Strategies are stateless, so many services can share one strategy object.
 *
 * @since 0.1
 */
public final class Strategies {
    private Strategies() {}

    /**
     * Returns the {@code round-robin} strategy, which picks instances in turn and ignores their weights. Use this
     * strategy for identical instances and short calls of similar duration. Round-robin has the lowest overhead, but a
     * slow instance still receives its full share of the calls.
     */
    public static Strategy roundRobin() {
        return new RoundRobin();
    }

    /**
     * Returns the {@code smooth-weighted-round-robin} strategy, which picks instances in turn and in proportion to
     * their weights. Use it if calls must be split exactly by weight, regardless of load.
     */
    public static Strategy smoothWeightedRoundRobin() {
        return new SmoothWeightedRoundRobin();
    }

    /**
     * Returns the {@code random} strategy, which picks each instance with equal probability and ignores weights. Use
     * this strategy if the instances are identical and many clients start at the same time. Random picks keep those
     * clients from all calling the same instance at the same time.
     */
    public static Strategy random() {
        return new RandomChoice(false);
    }

    /**
     * Returns the {@code weighted-random} strategy, which picks instances at random in proportion to their weights. Use
     * it instead of {@link #random()} if instances differ in size.
     */
    public static Strategy weightedRandom() {
        return new RandomChoice(true);
    }

    /**
     * Returns the default strategy, {@code least-request}. The strategy samples two instances at random, by weight, and
     * picks the one with fewer in-flight calls. An instance whose calls pile up therefore gets fewer new calls.
     * Instances that fail fast are handled by outlier detection.
     */
    public static Strategy leastRequest() {
        return leastRequest(PowerOfChoices.DEFAULT_CHOICES);
    }

    /**
     * Returns a {@code least-request} strategy that compares {@code choices} instances. Use more than two choices if a
     * service has few instances and long calls. In that case, picking a busy instance is expensive.
     *
     * @throws IllegalArgumentException if {@code choices} is less than 2
     */
    public static Strategy leastRequest(int choices) {
        return new LeastRequest(choices);
    }

    /**
     * Returns the {@code peak-ewma} strategy. The strategy samples two instances at random, by weight, and picks the
     * one that is likely to respond sooner. The estimate is based on recent latency and in-flight calls. Use this
     * strategy if instances differ in speed or occasionally slow down.
     */
    public static Strategy peakEwma() {
        return peakEwma(options -> {});
    }

    /** Returns the {@link #peakEwma() peak-ewma} strategy with custom options. */
    public static Strategy peakEwma(Consumer<PeakEwmaOptions> options) {
        Objects.requireNonNull(options, "peakEwma: options");
        return new PeakEwma(applyOptions(options, new PeakEwmaOptions()));
    }

    /**
     * Returns the {@code ring-hash} strategy, which sends equal {@linkplain io.rollcall.model.RequestContext#key()
     * keys} to the same instance from every client. Few keys are reassigned when instances join or leave. Requests
     * without a key go to a random instance. Use this strategy for caches or sessions if instances change often. If
     * some keys are very popular, set the {@code boundedLoad} option.
     */
    public static Strategy ringHash() {
        return ringHash(options -> {});
    }

    /** Returns the {@link #ringHash() ring-hash} strategy with custom options. */
    public static Strategy ringHash(Consumer<RingHashOptions> options) {
        Objects.requireNonNull(options, "ringHash: options");
        return new RingHash(applyOptions(options, new RingHashOptions()));
    }

    /**
     * Returns the {@code maglev} strategy, which sends equal keys to the same instance. Compared with
     * {@link #ringHash()}, Maglev spreads keys more evenly and picks faster. However, Maglev reassigns about twice as
     * many keys when an instance leaves. Use this strategy for caches or sessions if instances rarely change.
     */
    public static Strategy maglev() {
        return maglev(options -> {});
    }

    /** Returns the {@link #maglev() maglev} strategy with custom options. */
    public static Strategy maglev(Consumer<MaglevOptions> options) {
        Objects.requireNonNull(options, "maglev: options");
        return new Maglev(applyOptions(options, new MaglevOptions()));
    }

    /**
     * Returns the {@code rendezvous} strategy, which sends equal keys to the same instance. Keys are spread evenly, and
     * as few keys as possible are reassigned when instances change. Each pick visits every instance. Use this strategy
     * for up to about 100 instances if reassigning a key is expensive.
     */
    public static Strategy rendezvous() {
        return new Rendezvous(BoundedLoad.OFF);
    }

    /**
     * Returns a {@link #rendezvous() rendezvous} strategy that limits each instance to {@code boundedLoad} times its
     * fair share of the in-flight calls. If an instance is at this limit, its calls go to the next-best instance for
     * the key. A typical factor is 1.25.
     *
     * @throws IllegalArgumentException if {@code boundedLoad} is 1 or less, or greater than 100
     */
    public static Strategy rendezvous(double boundedLoad) {
        return new Rendezvous(BoundedLoad.requireValidFactor(boundedLoad));
    }

    /**
     * Creates a strategy by name. The name can refer to a built-in strategy or to a strategy that {@link ServiceLoader}
     * finds. A name with a scheme, such as {@code wasm:}, is passed to the matching {@link StrategyProvider}.
     *
     * @throws IllegalArgumentException if no strategy has this name
     */
    public static Strategy named(String name) {
        Objects.requireNonNull(name, "named: name");
        int colon = name.indexOf(':');
        if (colon >= 0) {
            return findProvider(name, name.substring(0, colon)).create(name);
        }
        Map<String, Strategy> strategies = loadAll();
        Strategy strategy = strategies.get(name);
        if (strategy == null) {
            throw new IllegalArgumentException(
                    "strategy: \"" + name + "\" (expected: one of " + strategies.keySet() + ")");
        }
        return strategy;
    }

    private static StrategyProvider findProvider(String name, String scheme) {
        for (StrategyProvider provider : ServiceLoader.load(StrategyProvider.class)) {
            if (provider.scheme().equals(scheme)) {
                return provider;
            }
        }
        throw new IllegalArgumentException("strategy: \"" + name
                + "\" (expected: a scheme whose library is on the class path, such as rollcall-wasm for wasm:)");
    }

    /** Returns a new sorted set of the names that {@link #named(String)} accepts, excluding names with a scheme. */
    public static SortedSet<String> names() {
        return new TreeSet<>(loadAll().keySet());
    }

    /** Returns all strategies by name. A built-in strategy takes precedence over a custom strategy of the same name. */
    private static Map<String, Strategy> loadAll() {
        Map<String, Strategy> strategies = new TreeMap<>();
        ServiceLoader.load(Strategy.class).forEach(strategy -> strategies.put(strategy.name(), strategy));
        builtInStrategies().forEach(strategy -> strategies.put(strategy.name(), strategy));
        return strategies;
    }

    private static List<Strategy> builtInStrategies() {
        return List.of(
                roundRobin(),
                smoothWeightedRoundRobin(),
                random(),
                weightedRandom(),
                leastRequest(),
                peakEwma(),
                ringHash(),
                maglev(),
                rendezvous());
    }

    private static <T> T applyOptions(Consumer<? super T> options, T defaults) {
        options.accept(defaults);
        return defaults;
    }
}
