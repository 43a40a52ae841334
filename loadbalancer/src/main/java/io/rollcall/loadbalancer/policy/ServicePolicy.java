package io.rollcall.loadbalancer.policy;

import io.rollcall.loadbalancer.route.Route;
import io.rollcall.loadbalancer.route.Subset;
import io.rollcall.loadbalancer.strategy.Strategies;
import io.rollcall.loadbalancer.strategy.Strategy;
import io.rollcall.model.RequestContext;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * How calls to one service are treated: which instances may receive them, how one is picked, and what happens when it
 * fails. Write one if the {@linkplain #defaults() defaults} do not fit; the same can be read from a document with the
 * module {@code rollcall-rules}.
 *
 * <pre>{@code
 * ServicePolicy policy = ServicePolicy.builder()
 *         .strategy(Strategies.peakEwma())
 *         .route(Route.when(attribute("x-canary").is("true")).to(version("2.x")))
 *         .require(env("prod"))
 *         .outlierDetection(o -> o.slowness(false).maxEjected(0.5))
 *         .timeout(Duration.ofSeconds(2))
 *         .retry(r -> r.attempts(3).budget(0.2))
 *         .build();
 * ServicePolicy patient = policy.toBuilder().retry(r -> r.attempts(5)).build();
 * }</pre>
 *
 * <p>For each part, such as the {@link RetryPolicy}, the builder has two methods: one sets a new value, and the other
 * changes the current one. Immutable and threadsafe. Policies are equal if all values are: your own strategies must
 * implement {@code equals}, as records do. The constructor may change with each version.
 *
 * @param strategy how one of several instances is picked
 * @param hashKey the request attribute that strategies hash, or null for the request's own key
 * @param routes the routes, in the order in which they are tried. Unmodifiable
 * @param laneHeader the request attribute that names a lane, or null if there are no lanes
 * @param required the subsets to which every instance must belong. Unmodifiable
 * @param preferred the preferred subsets, the most important first. Unmodifiable
 * @param outlierDetection when failing instances are ejected
 * @param drainingAsLastResort whether draining instances are used if no instance is up
 * @param slowStart how new instances reach their full weight
 * @param loadWeights whether instances get calls by the load that they report
 * @param locality how calls stay in the caller's zone
 * @param instancesPerCaller how many of the instances this caller uses
 * @param timeout how long a call may take until the response headers arrive, or null for no limit
 * @param attemptTimeout how long one attempt may take until the response headers arrive, or null for no limit
 * @param bulkhead how many calls may run and wait concurrently
 * @param retry how often a call is retried
 * @param hedging when a request is also sent to a second instance
 * @since 0.1
 */
public record ServicePolicy(
        Strategy strategy,
        @Nullable String hashKey,
        List<Route> routes,
        @Nullable String laneHeader,
        List<Subset> required,
        List<Subset> preferred,
        OutlierDetection outlierDetection,
        boolean drainingAsLastResort,
        SlowStart slowStart,
        LoadWeights loadWeights,
        Locality locality,
        InstancesPerCaller instancesPerCaller,
        @Nullable Duration timeout,
        @Nullable Duration attemptTimeout,
        Bulkhead bulkhead,
        RetryPolicy retry,
        Hedging hedging) {
    private static final ServicePolicy DEFAULTS = builder().build();

    /** Copies the lists. */
    public ServicePolicy {
        routes = List.copyOf(routes);
        required = List.copyOf(required);
        preferred = List.copyOf(preferred);
    }

    /** All instances that are up, with the strategy {@link Strategies#leastRequest()}. */
    public static ServicePolicy defaults() {
        return DEFAULTS;
    }

    /** Starts from the defaults. */
    public static Builder builder() {
        return new Builder();
    }

    /** A builder that starts from this policy. */
    public Builder toBuilder() {
        return new Builder(this);
    }

    /** The values that differ from the defaults. */
    @Override
    public String toString() {
        Map<String, @Nullable Object> values = values();
        values.entrySet().removeAll(DEFAULTS.values().entrySet());
        return values.isEmpty() ? "defaults" : values.toString();
    }

    private Map<String, @Nullable Object> values() {
        Map<String, @Nullable Object> values = new LinkedHashMap<>();
        values.put("strategy", strategy);
        values.put("hashKey", hashKey);
        values.put("routes", routes);
        values.put("laneHeader", laneHeader);
        values.put("required", required);
        values.put("preferred", preferred);
        values.put("outlierDetection", outlierDetection.isOn() ? outlierDetection : "off");
        values.put("drainingAsLastResort", drainingAsLastResort);
        values.put("slowStart", slowStart);
        values.put("loadWeights", loadWeights);
        values.put("locality", locality);
        values.put("instancesPerCaller", instancesPerCaller);
        values.put("timeout", timeout);
        values.put("attemptTimeout", attemptTimeout);
        values.put("bulkhead", bulkhead);
        values.put("retry", retry);
        values.put("hedging", hedging);
        return values;
    }

    /**
     * Builds a {@link ServicePolicy}. Not threadsafe.
     *
     * @since 0.1
     */
    public static final class Builder {
        private Strategy strategy = Strategies.leastRequest();
        private @Nullable String hashKey;
        private final List<Route> routes = new ArrayList<>();
        private @Nullable String laneHeader;
        private final List<Subset> required = new ArrayList<>();
        private final List<Subset> preferred = new ArrayList<>();
        private OutlierDetection outlierDetection = OutlierDetection.defaults();
        private boolean drainingAsLastResort = true;
        private SlowStart slowStart = SlowStart.earned();
        private LoadWeights loadWeights = LoadWeights.off();
        private Locality locality = Locality.off();
        private InstancesPerCaller instancesPerCaller = InstancesPerCaller.off();
        private @Nullable Duration timeout;
        private @Nullable Duration attemptTimeout;
        private Bulkhead bulkhead = Bulkhead.defaults();
        private RetryPolicy retry = RetryPolicy.defaults();
        private Hedging hedging = Hedging.off();

        private Builder() {}

        private Builder(ServicePolicy from) {
            this.strategy = from.strategy;
            this.hashKey = from.hashKey;
            this.routes.addAll(from.routes);
            this.laneHeader = from.laneHeader;
            this.required.addAll(from.required);
            this.preferred.addAll(from.preferred);
            this.outlierDetection = from.outlierDetection;
            this.drainingAsLastResort = from.drainingAsLastResort;
            this.slowStart = from.slowStart;
            this.loadWeights = from.loadWeights;
            this.locality = from.locality;
            this.instancesPerCaller = from.instancesPerCaller;
            this.timeout = from.timeout;
            this.attemptTimeout = from.attemptTimeout;
            this.bulkhead = from.bulkhead;
            this.retry = from.retry;
            this.hedging = from.hedging;
        }

        /** Default: {@link Strategies#leastRequest()}. */
        public Builder strategy(Strategy strategy) {
            this.strategy = strategy;
            return this;
        }

        /**
         * The strategy with this name.
         *
         * @throws IllegalArgumentException if there is no such strategy
         */
        public Builder strategy(String name) {
            return strategy(Strategies.named(name));
        }

        /**
         * The request attribute that strategies hash: a header, {@code ?user}, … Default: the request's own key, which
         * is also used for requests without the attribute, and which null restores.
         */
        public Builder hashKey(@Nullable String attribute) {
            this.hashKey = attribute == null ? null : RequestContext.canonical(attribute);
            return this;
        }

        /**
         * Adds a route, which is tried after the previous routes.
         *
         * @throws IllegalArgumentException if it has no destination with a weight
         */
        public Builder route(Route route) {
            routes.add(route.validated());
            return this;
        }

        /** Replaces the routes; each is added as by {@link #route(Route)}. */
        public Builder routes(List<Route> routes) {
            this.routes.clear();
            routes.forEach(this::route);
            return this;
        }

        /**
         * The header, or other request attribute, that names a lane: a preview environment that shares the fleet. An
         * instance with the metadata entry {@code lane} only gets the requests that name its lane; a lane without an
         * instance gets the common ones, which have no such entry. The {@linkplain #route routes} hold for requests
         * outside of lanes. Default: null, no lanes.
         */
        public Builder laneHeader(@Nullable String attribute) {
            this.laneHeader = attribute == null ? null : RequestContext.canonical(attribute);
            return this;
        }

        /**
         * Calls go only to instances of {@code subset}, or fail. With several subsets, instances must belong to all.
         */
        public Builder require(Subset subset) {
            required.add(subset.forAllRequests());
            return this;
        }

        /** Requires these subsets, and no longer those before. */
        public Builder requireOnly(List<Subset> subsets) {
            required.clear();
            subsets.forEach(this::require);
            return this;
        }

        /**
         * Calls go to instances of {@code subset} if there are any. Several subsets are applied in order. For zones
         * that share the load, use {@link #locality(Locality)} instead.
         */
        public Builder prefer(Subset subset) {
            preferred.add(subset.forAllRequests());
            return this;
        }

        /** Prefers these subsets, and no longer those before. */
        public Builder preferOnly(List<Subset> subsets) {
            preferred.clear();
            subsets.forEach(this::prefer);
            return this;
        }

        /** When failing instances are ejected. Default: {@link OutlierDetection#defaults()}. */
        public Builder outlierDetection(OutlierDetection outlierDetection) {
            this.outlierDetection = outlierDetection;
            return this;
        }

        /** Changes when failing instances are ejected. */
        public Builder outlierDetection(Consumer<OutlierDetection.Builder> change) {
            return outlierDetection(
                    changed(outlierDetection.toBuilder(), change).build());
        }

        /**
         * Whether draining instances are used if no instance that the route allows is up: they may still respond.
         * Default: yes, like kube-proxy.
         */
        public Builder drainingAsLastResort(boolean use) {
            this.drainingAsLastResort = use;
            return this;
        }

        /** How new instances reach their full weight. Default: {@link SlowStart#earned()}. */
        public Builder slowStart(SlowStart slowStart) {
            this.slowStart = slowStart;
            return this;
        }

        /** Changes how new instances reach their full weight. */
        public Builder slowStart(Consumer<SlowStart.Builder> change) {
            return slowStart(changed(slowStart.toBuilder(), change).build());
        }

        /** Whether instances get calls by the load that they report. Default: {@link LoadWeights#off()}. */
        public Builder loadWeights(LoadWeights loadWeights) {
            this.loadWeights = loadWeights;
            return this;
        }

        /** Keeps calls in the caller's zone as far as it can carry them. Default: {@link Locality#off()}. */
        public Builder locality(Locality locality) {
            this.locality = locality;
            return this;
        }

        /** Changes how calls are kept in the caller's zone. */
        public Builder locality(Consumer<Locality.Builder> change) {
            return locality(changed(locality.toBuilder(), change).build());
        }

        /** Uses only some of the instances. Default: {@link InstancesPerCaller#off()}. */
        public Builder instancesPerCaller(InstancesPerCaller instancesPerCaller) {
            this.instancesPerCaller = instancesPerCaller;
            return this;
        }

        /**
         * Sets how long a call may take until the response headers arrive. The time runs from the start of the call,
         * and includes queueing, the first lookup, all attempts and the backoff between them. It does not include
         * reading the response body. Default: null, so that only the HTTP client's own timeouts apply.
         *
         * @throws IllegalArgumentException if the timeout is not positive, or longer than 365 days
         */
        public Builder timeout(@Nullable Duration timeout) {
            this.timeout = timeout == null ? null : PolicyChecks.positive("timeout", timeout);
            return this;
        }

        /**
         * Sets how long one attempt may take until the response headers arrive, including the time to connect. After
         * that, an idempotent request is retried on another instance. Default: null, so that one attempt may use the
         * whole {@linkplain #timeout timeout}.
         *
         * @throws IllegalArgumentException if the timeout is not positive, or longer than 365 days
         */
        public Builder attemptTimeout(@Nullable Duration timeout) {
            this.attemptTimeout = timeout == null ? null : PolicyChecks.positive("attemptTimeout", timeout);
            return this;
        }

        /** Sets how many calls to the service may run and wait concurrently. Default: {@link Bulkhead#defaults()}. */
        public Builder bulkhead(Bulkhead bulkhead) {
            this.bulkhead = bulkhead;
            return this;
        }

        /** How often a call is retried. Default: {@link RetryPolicy#defaults()}. */
        public Builder retry(RetryPolicy retry) {
            this.retry = retry;
            return this;
        }

        /** Changes how often a call is retried. */
        public Builder retry(Consumer<RetryPolicy.Builder> change) {
            return retry(changed(retry.toBuilder(), change).build());
        }

        /** When a request is also sent to a second instance. Default: {@link Hedging#off()}. */
        public Builder hedging(Hedging hedging) {
            this.hedging = hedging;
            return this;
        }

        /** The policy. */
        public ServicePolicy build() {
            return new ServicePolicy(
                    strategy,
                    hashKey,
                    routes,
                    laneHeader,
                    required,
                    preferred,
                    outlierDetection,
                    drainingAsLastResort,
                    slowStart,
                    loadWeights,
                    locality,
                    instancesPerCaller,
                    timeout,
                    attemptTimeout,
                    bulkhead,
                    retry,
                    hedging);
        }

        private static <B> B changed(B builder, Consumer<? super B> change) {
            change.accept(builder);
            return builder;
        }
    }
}
