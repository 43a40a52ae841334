package io.rollcall.benchmarks.measure;

import io.rollcall.benchmarks.experiment.Experiment;
import io.rollcall.benchmarks.experiment.MeasuredValue;
import io.rollcall.benchmarks.machine.Checkout;
import io.rollcall.benchmarks.machine.ServerProcess;
import io.rollcall.loadbalancer.LoadBalancer;
import io.rollcall.loadbalancer.policy.ServicePolicy;
import io.rollcall.loadbalancer.route.RequestMatch;
import io.rollcall.loadbalancer.route.Route;
import io.rollcall.loadbalancer.route.Subset;
import io.rollcall.model.InstanceStatus;
import io.rollcall.model.ServiceInstance;
import io.rollcall.model.ServiceSnapshot;
import io.rollcall.time.TimeSource;
import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Measures the CPU time that a caller spends on following the rollout of 1,000 instances. Each policy is compared with
 * the cheapest policy that routes in the same way.
 *
 * @param other the checkout of another build to compare with, or null
 */
record Rollout(@Nullable Path other) implements Experiment {
    private static final int INSTANCES = 1_000;
    private static final int TENANTS = 500;
    private static final int ROUNDS = 40;
    private static final double MAX_RATIO = 2;

    private enum Routing {
        NONE,
        SPLIT_BY_RANGE,
        SPLIT_BY_VERSION,
        TENANTS_BY_RANGE,
        TENANTS_BY_VERSION,
        ROUTE_PER_TENANT,
        SAME_AS
    }

    @Override
    public List<MeasuredValue> run(Consumer<String> progress) throws IOException {
        progress.accept("rollout: replacing instances under " + Routing.values().length + " policies");
        Map<Routing, Double> millis = measureBuild(Checkout.folder());
        List<MeasuredValue> figures = new ArrayList<>();
        compare("", millis).forEach(figure -> figures.add(figure.atMost(MAX_RATIO)));
        if (other != null) {
            progress.accept("rollout: measuring the other build");
            Map<Routing, Double> otherMillis = measureBuild(other);
            figures.addAll(compare("other build: ", otherMillis));
            figures.add(MeasuredValue.reported(
                            "the default policy, vs. the other build", millisOf(Routing.NONE, millis), "ms/s")
                    .over(millisOf(Routing.NONE, otherMillis)));
        }
        return figures;
    }

    private static List<MeasuredValue> compare(String build, Map<Routing, Double> millis) {
        return List.of(
                ratio(
                        build + "canary split by range, vs. exact versions",
                        Routing.SPLIT_BY_RANGE,
                        Routing.SPLIT_BY_VERSION,
                        millis),
                ratio(
                        build + "20 tenants pinned to ranges, vs. exact versions",
                        Routing.TENANTS_BY_RANGE,
                        Routing.TENANTS_BY_VERSION,
                        millis),
                ratio(
                        build + "500 tenant routes, vs. one sameAs route",
                        Routing.ROUTE_PER_TENANT,
                        Routing.SAME_AS,
                        millis));
    }

    private static MeasuredValue ratio(String name, Routing routing, Routing baseline, Map<Routing, Double> millis) {
        return MeasuredValue.reported(name, millisOf(routing, millis), "ms/s").over(millisOf(baseline, millis));
    }

    private static double millisOf(Routing routing, Map<Routing, Double> millis) {
        return Objects.requireNonNull(millis.get(routing));
    }

    /** Runs {@link #main} with the load balancer of {@code checkout}, which need not have this experiment. */
    private static Map<Routing, Double> measureBuild(Path checkout) throws IOException {
        Path classes = checkout.resolve("loadbalancer/target/classes");
        if (!Files.isDirectory(classes)) {
            throw new IOException(classes + ": not found. Next: run ./rollcall --help in " + checkout);
        }
        List<String> command = new ArrayList<>(ServerProcess.java(Rollout.class));
        int classPath = command.indexOf("-cp") + 1;
        command.set(classPath, classes + File.pathSeparator + command.get(classPath));
        Process process = new ProcessBuilder(command)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        Map<Routing, Double> millis = new EnumMap<>(Routing.class);
        try (BufferedReader out = process.inputReader()) {
            for (Routing routing : Routing.values()) {
                String nanos = out.readLine();
                if (nanos == null) {
                    throw new IOException("The measurement of " + checkout + " ended without a result");
                }
                millis.put(routing, Long.parseLong(nanos) / 1e6);
            }
        }
        return millis;
    }

    /** Prints, for each routing, the lowest CPU time in nanoseconds that one second of the rollout took. */
    public static void main(String[] args) {
        List<Deployment> deployments =
                Stream.of(Routing.values()).map(Deployment::new).toList();
        for (int round = 0; round < ROUNDS; round++) {
            deployments.forEach(Deployment::playSecond);
        }
        deployments.forEach(deployment -> System.out.println(deployment.lowestNanos));
    }

    private static List<Route> routesOf(Routing routing) {
        List<Subset> ranges = List.of(Subset.version("1.x"), Subset.version("2.x"));
        List<Subset> versions =
                Stream.of("1.4.0", "2.0.0").map(Subset.metadata("version")::is).toList();
        return switch (routing) {
            case NONE -> List.of();
            case SPLIT_BY_RANGE -> List.of(Route.split().add(90, ranges.get(0)).add(10, ranges.get(1)));
            case SPLIT_BY_VERSION ->
                List.of(Route.split().add(90, versions.get(0)).add(10, versions.get(1)));
            case TENANTS_BY_RANGE -> tenantRoutes(20, tenant -> ranges.get(tenant % 2));
            case TENANTS_BY_VERSION -> tenantRoutes(20, tenant -> versions.get(tenant % 2));
            case ROUTE_PER_TENANT ->
                tenantRoutes(TENANTS, tenant -> Subset.metadata("tenant").is("t" + tenant));
            case SAME_AS -> List.of(Route.to(Subset.metadata("tenant").sameAs("tenant")));
        };
    }

    private static List<Route> tenantRoutes(int tenants, IntFunction<Subset> destination) {
        return IntStream.range(0, tenants)
                .mapToObj(tenant -> Route.when(RequestMatch.header("tenant").is("t" + tenant))
                        .to(destination.apply(tenant)))
                .toList();
    }

    /** Replaces two instances per second of virtual time, which makes six changes. */
    private static final class Deployment implements TimeSource {
        private final List<ServiceInstance> fleet = new ArrayList<>();
        private final LoadBalancer balancer;
        private long lowestNanos = Long.MAX_VALUE;
        private long now;
        private int started;

        Deployment(Routing routing) {
            while (started < INSTANCES) {
                addInstance(started % 10 == 9 ? "2.0.0" : "1.4.0");
            }
            ServicePolicy policy =
                    ServicePolicy.builder().routes(routesOf(routing)).build();
            balancer = LoadBalancer.builder("users").policy(policy).clock(this).build();
            balancer.update(fleet);
        }

        void playSecond() {
            long nanos = 0;
            for (int i = 0; i < 2; i++) {
                addInstance("2.0.0");
                nanos += measureUpdate();
                fleet.set(
                        0,
                        fleet.get(0).toBuilder().status(InstanceStatus.DRAINING).build());
                nanos += measureUpdate();
                fleet.remove(0);
                nanos += measureUpdate();
            }
            lowestNanos = Math.min(lowestNanos, nanos);
        }

        private void addInstance(String version) {
            fleet.add(ServiceInstance.named("users")
                    .host("127.0.0.1")
                    .port(10_000 + started)
                    .version(version)
                    .env("prod")
                    .metadata("tenant", "t" + started % TENANTS)
                    .build());
            started++;
        }

        private long measureUpdate() {
            ServiceSnapshot snapshot = ServiceSnapshot.of("users", fleet);
            now += 1_000_000_000L / 6;
            long start = ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
            balancer.update(snapshot);
            balancer.tick();
            return ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime() - start;
        }

        @Override
        public long nanoTime() {
            return now;
        }

        @Override
        public long currentTimeMillis() {
            return now / 1_000_000;
        }
    }
}
