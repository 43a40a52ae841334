package io.rollcall.benchmarks.measure;

import static io.rollcall.benchmarks.experiment.MeasuredValue.atMost;
import static io.rollcall.benchmarks.experiment.MeasuredValue.reported;

import io.rollcall.benchmarks.experiment.Experiment;
import io.rollcall.benchmarks.experiment.MeasuredValue;
import io.rollcall.benchmarks.machine.Checkout;
import io.rollcall.benchmarks.machine.TemporaryFolder;
import io.rollcall.mock.MockRegistry;
import io.rollcall.mock.instance.RegisteredStatus;
import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Measures how much each registry client adds to the startup of the example order service. The application variants
 * take turns starting, each time in a new JVM. All variants have the same libraries, but each variant enables only one
 * client's auto-configuration.
 */
final class Start implements Experiment {
    private static final int ROUNDS = 10;
    /** The maximum increase in the main thread's CPU time that Rollcall may cause. */
    private static final int MAX_MAIN_THREAD_PERCENT = 15;

    private static final Path APPLICATION_JAR = Path.of("examples/order-service/target/order-service.jar");
    /** The directory that contains the libraries of all registry clients. */
    private static final Path CLOUD_LIBRARIES = Path.of("tests/spring-apps/boot-4.1-estate/target/lib");

    private static final String MAIN_CLASS = "com.example.orders.OrderApplication";
    /**
     * The name prefixes of the jars that auto-configure a registry client. Each application variant includes at most
     * one client.
     */
    private static final List<String> CLIENT_JAR_PREFIXES = List.of(
            "rollcall-spring-boot-starter",
            "spring-cloud-netflix-eureka-client",
            "spring-cloud-consul",
            "spring-cloud-zookeeper",
            "spring-cloud-alibaba",
            "spring-cloud-starter-alibaba",
            "spring-cloud-config",
            "spring-boot-admin");

    /** A variant of the application, with the property that sets its registry. */
    private enum Kind {
        BOOT("without a client", "", "spring.http.serviceclient.user-service.base-url=http://127.0.0.1:1"),
        OTHER_BUILD("Rollcall of the other build", CLIENT_JAR_PREFIXES.get(0), "rollcall.registry=http://127.0.0.1:%d"),
        BOOT_ROLLCALL("Rollcall", CLIENT_JAR_PREFIXES.get(0), "rollcall.registry=http://127.0.0.1:%d"),
        CLOUD(
                "Spring Cloud LoadBalancer alone",
                "",
                "spring.cloud.discovery.client.simple.instances.user-service[0].uri=http://127.0.0.1:1"),
        CLOUD_ROLLCALL(
                "Spring Cloud and Rollcall", CLIENT_JAR_PREFIXES.get(0), "rollcall.registry=http://127.0.0.1:%d"),
        CLOUD_EUREKA(
                "Spring Cloud and Eureka's client",
                CLIENT_JAR_PREFIXES.get(1),
                "eureka.client.service-url.defaultZone=http://127.0.0.1:%d/eureka"),
        CLOUD_CONSUL("Spring Cloud and Consul's client", CLIENT_JAR_PREFIXES.get(2), "spring.cloud.consul.port=%d");

        private final String label;
        private final String client;
        private final String option;

        Kind(String label, String client, String option) {
            this.label = label;
            this.client = client;
            this.option = option;
        }

        /** Returns the corresponding variant without a registry client. */
        Kind baseline() {
            return compareTo(CLOUD) < 0 ? BOOT : CLOUD;
        }

        boolean isRollcall() {
            return client.equals(CLIENT_JAR_PREFIXES.get(0));
        }

        boolean includesJar(String jar) {
            return CLIENT_JAR_PREFIXES.stream().noneMatch(jar::startsWith)
                    || (!client.isEmpty() && jar.startsWith(client));
        }
    }

    private final List<Kind> kinds;
    private final @Nullable Path otherCheckout;

    /**
     * Creates the experiment.
     *
     * @param cloud whether to include Spring Cloud, and to compare with the Eureka and Consul clients
     * @param otherCheckout the checkout of another build to compare with, or null
     */
    Start(boolean cloud, @Nullable Path otherCheckout) {
        this.otherCheckout = otherCheckout;
        kinds = Stream.of(Kind.values())
                .filter(kind ->
                        cloud == (kind.baseline() == Kind.CLOUD) && (kind != Kind.OTHER_BUILD || otherCheckout != null))
                .toList();
    }

    /** The quantities that are measured for each variant. */
    private enum Figure {
        MAIN_THREAD_CPU("CPU time of the main thread", "ms", run -> run.mainNanos() / 1e6),
        CPU("CPU time until started", "ms", run -> run.cpuNanos() / 1e6),
        CLASSES("classes loaded until started", "", StartedApplication::classes),
        /**
         * The time until callers discover the application. If the application has no registry client, this value is the
         * time until its server is listening.
         */
        DISCOVERY_TIME("time until callers find it", "ms", run -> run.discoveryNanos() / 1e6);

        private final String label;
        private final String unit;
        private final ToDoubleFunction<StartedApplication> extractor;

        Figure(String label, String unit, ToDoubleFunction<StartedApplication> extractor) {
            this.label = label;
            this.unit = unit;
            this.extractor = extractor;
        }

        double median(List<StartedApplication> runs) {
            return median(runs.stream().mapToDouble(extractor));
        }

        /**
         * Returns the median difference between two variants of the application. Background load changes over time and
         * affects the CPU time. This method therefore compares only runs from the same round.
         */
        double medianDifference(List<StartedApplication> runs, List<StartedApplication> baselineRuns) {
            return median(IntStream.range(0, runs.size())
                    .mapToDouble(round -> extractor.applyAsDouble(runs.get(round))
                            - extractor.applyAsDouble(baselineRuns.get(round))));
        }

        private static double median(DoubleStream values) {
            double[] sorted = values.sorted().toArray();
            return (sorted[sorted.length / 2] + sorted[(sorted.length - 1) / 2]) / 2;
        }
    }

    @Override
    public List<MeasuredValue> run(Consumer<String> progress) throws Exception {
        try (TemporaryFolder folder = TemporaryFolder.create("rollcall-start");
                MockRegistry registry = MockRegistry.builder()
                        .refreshCallers(false)
                        .ttl(Duration.ofHours(1))
                        .start()) {
            Map<Kind, List<StartedApplication>> runsByKind = new EnumMap<>(Kind.class);
            for (int round = 1; round <= ROUNDS; round++) {
                for (Kind kind : kinds) {
                    List<String> command = command(kind, folder.path(), registry.port());
                    runsByKind
                            .computeIfAbsent(kind, k -> new ArrayList<>())
                            .add(StartedApplication.run(
                                    command,
                                    port -> !kind.isRollcall() || isRegistered(registry, port),
                                    folder.path().resolve("log")));
                }
                progress.accept("start: round " + round + " of " + ROUNDS);
            }
            return figures(runsByKind);
        }
    }

    private static boolean isRegistered(MockRegistry registry, int port) {
        return registry.instances().stream()
                .anyMatch(instance -> instance.port() == port && instance.status() == RegisteredStatus.UP);
    }

    private static List<MeasuredValue> figures(Map<Kind, List<StartedApplication>> runsByKind) {
        List<MeasuredValue> figures = new ArrayList<>();
        runsByKind.forEach((kind, runs) -> {
            for (Figure figure : Figure.values()) {
                if (kind == kind.baseline()) {
                    figures.add(reported(kind.label + ": " + figure.label, figure.median(runs), figure.unit));
                } else if (figure != Figure.DISCOVERY_TIME || kind.isRollcall()) {
                    double overhead =
                            figure.medianDifference(runs, runsByKind.getOrDefault(kind.baseline(), List.of()));
                    String label = kind.label + ": additional " + figure.label;
                    figures.add(reported(label, overhead, figure.unit));
                    if (kind == Kind.BOOT_ROLLCALL && figure == Figure.MAIN_THREAD_CPU) {
                        double percent =
                                100 * overhead / figure.median(runsByKind.getOrDefault(kind.baseline(), List.of()));
                        figures.add(atMost(MAX_MAIN_THREAD_PERCENT, label + ", relative", percent, "%"));
                    }
                }
            }
        });
        return figures;
    }

    private List<String> command(Kind kind, Path folder, int registryPort) throws IOException {
        Path checkout = kind == Kind.OTHER_BUILD && otherCheckout != null ? otherCheckout : Checkout.folder();
        Path application = unpackApplication(checkout, folder.resolve(kind == Kind.OTHER_BUILD ? "other" : "this"));
        boolean cloud = kind.baseline() == Kind.CLOUD;
        Path libraries = cloud ? checkout.resolve(CLOUD_LIBRARIES) : application.resolve("lib");
        try (Stream<Path> jars = Files.list(libraries)) {
            String classPath = jars.filter(
                            jar -> kind.includesJar(jar.getFileName().toString()))
                    .filter(jar -> cloud || !jar.getFileName().toString().startsWith("spring-cloud"))
                    .map(Path::toString)
                    .sorted()
                    .collect(Collectors.joining(System.getProperty("path.separator")));
            return List.of(
                    Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                    "-cp",
                    application.resolve("classes") + System.getProperty("path.separator") + classPath,
                    MAIN_CLASS,
                    "--" + kind.option.formatted(registryPort));
        }
    }

    /** Returns the directory with the application's classes and jars, and unpacks the application on first use. */
    private static Path unpackApplication(Path checkout, Path target) throws IOException {
        if (!Files.exists(target)) {
            try (FileSystem archive = FileSystems.newFileSystem(checkout.resolve(APPLICATION_JAR));
                    Stream<Path> files = Files.walk(archive.getPath("BOOT-INF"))) {
                for (Path file : files.toList()) {
                    Path copy = target.resolve(file.toString());
                    Files.createDirectories(copy.getParent());
                    Files.copy(file, copy);
                }
            }
        }
        return target.resolve("BOOT-INF");
    }
}
