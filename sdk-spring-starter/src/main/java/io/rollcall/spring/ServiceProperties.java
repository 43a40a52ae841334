package io.rollcall.spring;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The policy of calls to a service, as set by {@code rollcall.services.<name>} or {@code rollcall.defaults}. Keys and
 * values are the same as in a rule document (docs/reference/rule-files.md). Absent keys have their default. Immutable.
 *
 * <p>Instances and requests are described by flat keys: {@code require.env=prod}, {@code require.version=2.x},
 * {@code require.zone.in=a,b}, {@code when.x-canary=true}, {@code when.path.prefix=/v2}.
 *
 * @param strategy Strategy that picks an instance: its name, or name and options. Default: least-request.
 * @param hashKey Request attribute that ring-hash, maglev and rendezvous hash. Default: the request's own key.
 * @param laneHeader Request attribute that names a lane. Default: rollcall.lanes.header.
 * @param require Metadata that every instance must have; "version" takes a SemVer range. Default: none.
 * @param prefer Metadata that instances should have, or a list applied in order. Default: none.
 * @param routes Routes; the first one that matches a request applies. Default: none.
 * @param outlierDetection Whether unhealthy instances get fewer calls; "off" disables it.
 * @param drainingAsLastResort Whether draining instances are used if no instance is up. Default: true.
 * @param slowStart How new instances reach their full traffic: a duration, or window and options. Default: earned.
 * @param loadWeights Metric by whose reports instances get calls, such as application_utilization. Default: off.
 * @param locality How calls stay in the caller's zone: auto, or zone and options. Default: off.
 * @param instancesPerCaller How many instances of a large fleet this caller uses. Default: all.
 * @param timeout Time until the response headers arrive, over all attempts. Default: no limit.
 * @param attemptTimeout Time until the response headers of one attempt arrive. Default: no limit.
 * @param bulkhead How many calls may run and wait concurrently.
 * @param retry How often calls are retried; "off" disables retries.
 * @param hedging When a request is also sent to a second instance. Default: off.
 * @since 0.1
 */
public record ServiceProperties(
        @Nullable Strategy strategy,
        @Nullable String hashKey,
        @Nullable String laneHeader,
        @Nullable Map<String, String> require,
        @Nullable Map<String, String> prefer,
        @Nullable List<Route> routes,
        @Nullable OutlierDetection outlierDetection,
        @Nullable Boolean drainingAsLastResort,
        @Nullable SlowStart slowStart,
        @Nullable String loadWeights,
        @Nullable Locality locality,
        @Nullable InstancesPerCaller instancesPerCaller,
        @Nullable Duration timeout,
        @Nullable Duration attemptTimeout,
        @Nullable Bulkhead bulkhead,
        @Nullable Retry retry,
        @Nullable Hedging hedging) {

    /**
     * A strategy. Options that belong to another strategy are refused.
     *
     * @param name Name of the strategy.
     * @param choices Candidates that least-request and peak-ewma compare. Default: 2.
     * @param decay Time in which peak-ewma forgets a latency. Default: 10s.
     * @param initial Highest latency that peak-ewma assumes for an idle instance without measurements. Default: 30ms.
     * @param minPoints Minimum number of points on ring-hash's ring. Default: 1024.
     * @param maxPoints Maximum number of points on ring-hash's ring. Default: 2097152.
     * @param tableSize Size of maglev's table, a prime. Default: 65537.
     * @param boundedLoad Maximum load of an instance relative to its share, for ring-hash, maglev and rendezvous.
     *     Default: no limit.
     */
    public record Strategy(
            @Nullable String name,
            @Nullable Integer choices,
            @Nullable Duration decay,
            @Nullable Duration initial,
            @Nullable Integer minPoints,
            @Nullable Integer maxPoints,
            @Nullable Integer tableSize,
            @Nullable Double boundedLoad) {}

    /**
     * A rule for requests.
     *
     * @param when Attributes of matching requests: method, path, query.NAME, or a header's name. Default: all.
     * @param to Instances to which requests go: metadata, or any=true.
     * @param split Destinations with weights, instead of to.
     * @param orElse Fallback when no destination has an instance. Default: none.
     * @param stickyBy Request attribute whose equal values go to the same destination of the split. Default: none.
     * @param strict Whether requests fail instead of going to other instances when the route has none. Default: false.
     */
    public record Route(
            @Nullable Map<String, String> when,
            @Nullable Map<String, String> to,
            @Nullable List<Destination> split,
            @Nullable Map<String, String> orElse,
            @Nullable String stickyBy,
            @Nullable Boolean strict) {}

    /**
     * A part of a split.
     *
     * @param weight Share of requests relative to the other destinations, 0 to 10000.
     * @param to Instances to which requests go: metadata, or any=true.
     */
    public record Destination(
            @Nullable Integer weight, @Nullable Map<String, String> to) {}

    /**
     * Whether instances that do worse than their peers get fewer calls.
     *
     * @param enabled Whether instances that fail, are slow or reject every request get fewer calls. Default: true.
     * @param slowness Whether slow instances get fewer calls, under strategies that balance load. Default: true.
     * @param maxEjection Longest ejection. Default: 75s.
     * @param maxEjected Largest share of instances that are ejected. Default: 1.
     */
    public record OutlierDetection(
            @Nullable Boolean enabled,
            @Nullable Boolean slowness,
            @Nullable Duration maxEjection,
            @Nullable Double maxEjected) {}

    /**
     * How new instances reach their full traffic.
     *
     * @param enabled Whether new instances get their traffic gradually. Default: true.
     * @param window Time until the full weight. Default: as soon as they respond as fast as the others.
     * @param aggression How fast the weight rises; 1 is linear. Default: 1.
     * @param minShare Share of the weight at the beginning. Default: 0.1.
     */
    public record SlowStart(
            @Nullable Boolean enabled,
            @Nullable Duration window,
            @Nullable Double aggression,
            @Nullable Double minShare) {}

    /**
     * How calls stay in the caller's zone.
     *
     * @param enabled Whether calls stay in the caller's zone, if it has one. Default: true if one of the other keys is
     *     set.
     * @param zone The caller's zone. Default: rollcall.instance.zone.
     * @param minInstances Minimum number of instances in the zone for calls to stay there. Default: 6.
     * @param fallback Zones to use next, in order. Default: all other zones equally.
     */
    public record Locality(
            @Nullable Boolean enabled,
            @Nullable String zone,
            @Nullable Integer minInstances,
            @Nullable List<String> fallback) {}

    /**
     * The part of a large fleet that this caller uses.
     *
     * @param size Number of instances that this caller uses. Default: all.
     * @param caller Name that distinguishes this caller from others. Default: rollcall.instance.id.
     */
    public record InstancesPerCaller(
            @Nullable Integer size, @Nullable String caller) {}

    /**
     * How many calls may run and wait concurrently.
     *
     * @param maxConcurrentCalls Maximum number of running calls. Default: only asynchronous calls that need a thread
     *     are limited.
     * @param maxQueuedCalls Maximum number of waiting calls. Default: no limit while the queue moves.
     */
    public record Bulkhead(
            @Nullable Integer maxConcurrentCalls, @Nullable Integer maxQueuedCalls) {}

    /**
     * How often calls are retried.
     *
     * @param enabled Whether calls are retried. Default: true.
     * @param attempts Maximum number of attempts per call, including the first. Default: 3.
     * @param budget Retries as a share of calls, 0 to 1. Default: 0.2.
     * @param minPerSecond Retries allowed each second regardless of the budget. Default: 10.
     * @param onStatus Response statuses after which a repeatable request is retried. Default: 429,502,503,504.
     * @param onTimeout Whether a repeatable request is retried after a timeout. Default: true.
     * @param backoff Backoff before retries after a status.
     * @param maxRetryAfter Longest Retry-After to wait for. Default: 1s.
     * @param perAttemptTimeout Replaced by attempt-timeout. Startup fails if it is set.
     * @param totalTimeout Replaced by timeout. Startup fails if it is set.
     */
    public record Retry(
            @Nullable Boolean enabled,
            @Nullable Integer attempts,
            @Nullable Double budget,
            @Nullable Integer minPerSecond,
            @Nullable List<Integer> onStatus,
            @Nullable Boolean onTimeout,
            @Nullable Backoff backoff,
            @Nullable Duration maxRetryAfter,
            @Nullable Duration perAttemptTimeout,
            @Nullable Duration totalTimeout) {}

    /**
     * Backoff before retries after a status.
     *
     * @param base First backoff; it doubles each time. Default: 25ms.
     * @param max Longest backoff. Default: ten times the first.
     */
    public record Backoff(@Nullable Duration base, @Nullable Duration max) {}

    /**
     * When a request is also sent to a second instance.
     *
     * @param enabled Whether requests are hedged. Default: true if after or percentile is set.
     * @param after Time without a response after which a second attempt starts. Default: none.
     * @param percentile Instead of after, percentile of recent latencies, such as 0.95. Default: none.
     */
    public record Hedging(
            @Nullable Boolean enabled,
            @Nullable Duration after,
            @Nullable Double percentile) {}
}
