package io.rollcall.internal.discovery.simulation;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * One run of the discovery cache against one or two simulated registries. Ten minutes of random changes and faults are
 * followed by a quiet period. The run checks five promises:
 *
 * <ul>
 *   <li><b>converges:</b> one TTL after the last fault, a list is right, apart from retained instances.
 *   <li><b>follows:</b> later changes arrive within seconds, and removed instances are not retained.
 *   <li><b>stays gone:</b> an instance that stopped long ago does not return.
 *   <li><b>keeps:</b> the caller never drops a running instance that it has known for a minute. {@link Caller} names
 *       the documented exceptions.
 *   <li><b>rests:</b> five quiet minutes cost no new watch, and few fetches.
 * </ul>
 */
final class CacheSimulation {
    private static final int FAULT_PHASE_MILLIS = 600_000;

    private final Timeline time = new Timeline();
    private final SplittableRandom random;
    private final List<String> services;
    private final List<Cluster> clusters = new ArrayList<>();
    private final @Nullable Path folder;
    private Caller caller;

    /** Prepares a run. Some seeds store snapshots in {@code folder}, which must not exist yet. */
    CacheSimulation(long seed, Path folder) {
        this.random = new SplittableRandom(seed);
        int count = random.nextInt(20) == 0 ? 10 : random.nextInt(1, 4);
        this.services = IntStream.range(0, count).mapToObj(i -> "service" + i).toList();
        this.folder = count < 3 && random.nextInt(10) == 0 ? folder : null;
        for (String name : random.nextInt(6) == 0 ? List.of("a", "b") : List.of("a")) {
            clusters.add(new Cluster(name, services, time, random.split()));
        }
        time.advance(60_000);
        this.caller = new Caller(clusters, time, random.split(), this.folder);
    }

    Timeline run() {
        scheduleFaultsAndLookups();
        checkListsRepeatedly();
        time.advance(FAULT_PHASE_MILLIS + 50_000);
        time.log("the faults are over");
        clusters.forEach(cluster -> cluster.slow = false);
        services.forEach(caller::useService);
        time.advance(200_000);
        for (Cluster cluster : clusters) {
            cluster.nodes.forEach(node -> cluster.disturbWatches(node, SimulatedWatch::resume));
        }
        for (int round = 0; round < 3; round++) {
            checkDeployment(clusters.get(round % clusters.size()), services.get(round % services.size()));
        }
        checkIdleCost();
        caller.close();
        return time;
    }

    private void scheduleFaultsAndLookups() {
        int meanGap = List.of(5_000, 20_000, 60_000).get(random.nextInt(3));
        for (Cluster cluster : clusters) {
            for (long timeMillis = 0; timeMillis < FAULT_PHASE_MILLIS; timeMillis += random.nextInt(2 * meanGap)) {
                time.schedule(timeMillis, cluster::injectRandomEvent);
            }
        }
        for (String service : services) {
            long firstLookupMillis = random.nextBoolean() ? 0 : random.nextInt(FAULT_PHASE_MILLIS);
            for (long timeMillis = firstLookupMillis;
                    timeMillis < FAULT_PHASE_MILLIS;
                    timeMillis += random.nextInt(120_000)) {
                time.schedule(timeMillis, () -> caller.useService(service));
            }
        }
        if (folder != null) {
            time.schedule(random.nextInt(FAULT_PHASE_MILLIS), this::restartCallerDuringOutage);
        }
    }

    private void restartCallerDuringOutage() {
        time.log("the caller restarts");
        caller.close();
        clusters.forEach(cluster -> cluster.nodes.forEach(node -> cluster.failNode(node, 20_000)));
        caller = new Caller(clusters, time, random.split(), folder);
        services.forEach(caller::useService);
    }

    private void checkListsRepeatedly() {
        caller.checkLists();
        time.schedule(5_000, this::checkListsRepeatedly);
    }

    private void checkDeployment(Cluster cluster, String service) {
        cluster.startProvider(service);
        cluster.startProvider(service);
        if (services.size() > 1 && random.nextBoolean()) {
            removeInstanceDuringOutage(cluster, services.get((services.indexOf(service) + 1) % services.size()));
        }
        time.log("a deployment starts");
        caller.useService(service);
        Cluster.Provider stoppedProvider = cluster.runningProviders(service).get(0);
        // If a cached response lacked the instance during the outage, the caller cannot see the instance leave.
        boolean isInvisible = cluster.cacheMillis() > 0 && caller.isRetained(stoppedProvider);
        cluster.stopProvider(stoppedProvider);
        cluster.startProvider(service);
        time.advance(cluster.cacheMillis() + Caller.MARGIN_MILLIS);
        cluster.providers.stream()
                .filter(provider ->
                        provider.instance.service().equals(service) && !(provider == stoppedProvider && isInvisible))
                .forEach(
                        provider -> time.check("follows", caller.routesTo(provider) == provider.isRunning(), provider));
        time.advance(100_000);
    }

    /** Causes what looks like a restart. That must not delay later removals from other services. */
    private void removeInstanceDuringOutage(Cluster cluster, String service) {
        cluster.nodes.forEach(node -> cluster.failNode(node, 6_000));
        cluster.startProvider(service);
        cluster.stopProvider(cluster.runningProviders(service).get(0));
        time.advance(25_000);
    }

    private void checkIdleCost() {
        for (Cluster cluster : clusters) {
            cluster.fetches = 0;
            cluster.openedWatches = 0;
        }
        time.advance(5 * Caller.TTL_MILLIS);
        for (Cluster cluster : clusters) {
            boolean confirms = cluster.nodes.stream()
                    .flatMap(node -> node.watches.stream())
                    .allMatch(SimulatedWatch::confirmsLists);
            // Without confirmations, each service is fetched once per TTL, which jitter shortens by up to 20%.
            int maxFetches = services.size() * (confirms ? 2 : 7);
            time.check(
                    "rests", cluster.fetches <= maxFetches && cluster.openedWatches == 0, cluster.fetches + " fetches");
        }
    }
}
