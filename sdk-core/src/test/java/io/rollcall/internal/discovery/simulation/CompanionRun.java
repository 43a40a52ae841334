package io.rollcall.internal.discovery.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.internal.discovery.simulation.Cluster.Product;
import io.rollcall.model.ServiceInstance;
import io.rollcall.model.ServiceSnapshot;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.Consumer;

/**
 * One scripted run of a caller with a primary registry and a <em>companion</em>, which is a second registry or a
 * fallback. At first, the service has two instances, on the ports 1 and 2.
 */
final class CompanionRun {
    private static final String SERVICE = "orders";
    private static final int STATIC_PORT = 99;
    private static final int MAX_LOOKUP_MILLIS = 20_000;
    /** The threshold of the alert RollcallSnapshotStale. */
    private static final int STALE_SECONDS = 120;

    /** Unless a companion is empty or static, the instances register in both registries. */
    enum Companion {
        NONE,
        HEALTHY,
        EMPTY,
        /** Lists one instance that the primary registry lacks, and confirms that instance with each poll. */
        STATIC,
        DOWN,
        HANGING,
        /** Goes down after the caller has read it. */
        DOWN_LATER,
        /** Starts to hang after the caller has read it. */
        HANGING_LATER
    }

    /**
     * What the caller knows at one moment.
     *
     * @param mistakes how the caller's list differs from the running instances
     */
    record Observation(List<String> mistakes, List<String> names, boolean isStale) {}

    final Cluster primary;
    final List<Observation> observations = new ArrayList<>();
    long lookupMillis;

    private final Timeline time = new Timeline();
    private final Companion companion;
    private final Cluster second;
    private final List<Cluster> writableClusters;
    private final Path folder;
    private boolean storesSnapshots;
    private int generation;
    private Caller caller;

    CompanionRun(Companion companion, boolean isFallback, Path folder) {
        boolean isStatic = companion == Companion.STATIC;
        this.companion = companion;
        this.folder = folder;
        this.primary = new Cluster("primary", Product.CONSUL, SERVICE, time);
        this.second = new Cluster("second", isStatic ? Product.NACOS : Product.CONSUL, SERVICE, time);
        this.writableClusters = isStatic || companion == Companion.EMPTY ? List.of(primary) : List.of(primary, second);
        primary.delayMillis = 100; // The companion responds first.
        second.isFallback = isFallback;
        startInstance(1);
        startInstance(2);
        if (isStatic) {
            second.startProvider(newInstance(STATIC_PORT, 0));
        }
    }

    CompanionRun play(Consumer<CompanionRun> script) {
        script.accept(this);
        caller.close();
        time.advance(0);
        assertThat(time.violations).as(time::trace).doesNotContain("no exception");
        return this;
    }

    private static ServiceInstance newInstance(int port, int generation) {
        return ServiceInstance.named(SERVICE)
                .id("i" + generation)
                .host("orders.test")
                .port(port)
                .generation(generation)
                .build();
    }

    CompanionRun startInstance(int port) {
        ServiceInstance instance = newInstance(port, ++generation);
        writableClusters.forEach(cluster -> cluster.startProvider(instance));
        return this;
    }

    /** Drains an instance, and waits until it has deregistered. */
    CompanionRun stopInstance(int port) {
        writableClusters.forEach(cluster -> cluster.drainProvider(findProvider(cluster, port)));
        return waitSeconds(10);
    }

    CompanionRun crashInstance(int port) {
        writableClusters.forEach(cluster -> cluster.stopProvider(findProvider(cluster, port)));
        return waitSeconds(10);
    }

    private static Cluster.Provider findProvider(Cluster cluster, int port) {
        return cluster.runningProviders(SERVICE).stream()
                .filter(provider -> provider.instance.port() == port)
                .findFirst()
                .orElseThrow();
    }

    CompanionRun changePrimary(Consumer<Cluster> change) {
        change.accept(primary);
        return this;
    }

    /** Lets an earlier process store the lists of both registries, and waits until these lists are stale. */
    CompanionRun storeLists() {
        storesSnapshots = true;
        startCaller();
        waitSeconds(3);
        caller.close();
        return waitSeconds(600);
    }

    private void startCaller() {
        List<Cluster> clusters = companion == Companion.NONE ? List.of(primary) : List.of(primary, second);
        caller = new Caller(clusters, time, new SplittableRandom(1), storesSnapshots ? folder : null);
        caller.useService(SERVICE);
    }

    /** Starts the caller, and waits for its first lookup. */
    CompanionRun lookUp() {
        failCompanionIf(Companion.DOWN, Companion.HANGING);
        long startMillis = time.now();
        startCaller();
        while (caller.findSnapshot(SERVICE).isEmpty() && lookupMillis < MAX_LOOKUP_MILLIS) {
            time.advance(50);
            lookupMillis = time.now() - startMillis;
        }
        return this;
    }

    /** Starts the caller, and lets it read the lists and the names. */
    CompanionRun warmUp() {
        lookUp().observeAfter(20);
        failCompanionIf(Companion.DOWN_LATER, Companion.HANGING_LATER);
        return waitSeconds(10);
    }

    private void failCompanionIf(Companion stoppedCompanion, Companion hangingCompanion) {
        if (companion == stoppedCompanion) {
            second.stop();
        } else if (companion == hangingCompanion) {
            second.hang();
        }
    }

    CompanionRun waitSeconds(int seconds) {
        time.advance(seconds * 1_000L);
        return this;
    }

    CompanionRun observeAfter(int seconds) {
        waitSeconds(seconds);
        Optional<ServiceSnapshot> snapshot = caller.findSnapshot(SERVICE);
        observations.add(new Observation(
                findMistakes(
                        snapshot.isPresent(),
                        snapshot.map(ServiceSnapshot::instances).orElse(List.of())),
                caller.listServices(),
                snapshot.isPresent() && snapshot.get().age().toSeconds() > STALE_SECONDS));
        return this;
    }

    private List<String> findMistakes(boolean isKnown, List<ServiceInstance> instances) {
        List<String> mistakes = new ArrayList<>();
        for (Cluster.Provider provider : primary.providers) {
            String id = provider.instance.id();
            if (provider.isRunning() && !Cluster.idsOfUp(instances).contains(id)) {
                mistakes.add("lacks " + id);
            } else if (!provider.isRunning()) {
                instances.stream()
                        .filter(instance -> instance.id().equals(id))
                        .forEach(instance -> mistakes.add("lists " + id + " as " + instance.status()));
            }
        }
        if (isKnown && instances.isEmpty() && !mistakes.isEmpty()) {
            mistakes.add("reports an empty service");
        }
        return mistakes;
    }

    @Override
    public String toString() {
        return observations + ", lookup " + lookupMillis + " ms, " + primary.fetches + " fetches";
    }
}
