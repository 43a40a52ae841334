package io.rollcall.benchmarks.measure;

import static io.rollcall.benchmarks.experiment.MeasuredValue.atMost;
import static io.rollcall.benchmarks.experiment.MeasuredValue.reported;
import static java.util.Objects.requireNonNull;

import io.rollcall.benchmarks.experiment.Experiment;
import io.rollcall.benchmarks.experiment.MeasuredValue;
import io.rollcall.benchmarks.machine.Checkout;
import io.rollcall.benchmarks.machine.TemporaryFolder;
import io.rollcall.mock.MockRegistry;
import io.rollcall.mock.upstream.Upstream;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.ToDoubleFunction;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;

/**
 * Measures what service discovery adds to the README's application, from its start until it has served its first
 * request, which calls another service. Each variant has only its own libraries. The variants take turns starting.
 */
final class Start implements Experiment {
    private static final int ROUNDS = 5;
    /** The maximum increase in the main thread's CPU time that Rollcall may cause. */
    private static final int MAX_MAIN_THREAD_PERCENT = 25;
    /** The maximum number of classes that Rollcall may add, relative to Spring Cloud with an official starter. */
    private static final double MAX_CLASSES_RATIO = 0.7;

    private enum Variant {
        PLAIN("no discovery", "plain"),
        ROLLCALL("Rollcall", "rollcall"),
        OTHER_BUILD("the other build", "rollcall"),
        ROLLCALL_CLOUD("Rollcall with Spring's balancer", "rollcall-cloud"),
        CONSUL("Consul's starter", "consul"),
        EUREKA("Eureka's starter", "eureka");

        private final String label;
        private final String module;

        Variant(String label, String module) {
            this.label = label;
            this.module = module;
        }

        String option(int registryPort, Upstream users) {
            return switch (this) {
                case PLAIN -> "--users.url=" + users.instance(0).uri();
                case ROLLCALL, OTHER_BUILD, ROLLCALL_CLOUD -> "--rollcall.registry=consul://127.0.0.1:" + registryPort;
                case CONSUL -> "--spring.cloud.consul.port=" + registryPort;
                case EUREKA -> "--eureka.client.service-url.defaultZone=http://127.0.0.1:" + registryPort + "/eureka";
            };
        }
    }

    private enum Figure {
        CLASSES("classes", "", StartedApplication::classes),
        CPU("CPU time", "ms", run -> run.cpuNanos() / 1e6),
        MAIN_THREAD_CPU("main thread's CPU time", "ms", run -> run.mainNanos() / 1e6),
        WALL_TIME("time until the response", "ms", run -> run.elapsedNanos() / 1e6);

        private final String label;
        private final String unit;
        private final ToDoubleFunction<StartedApplication> extractor;

        Figure(String label, String unit, ToDoubleFunction<StartedApplication> extractor) {
            this.label = label;
            this.unit = unit;
            this.extractor = extractor;
        }
    }

    private final List<Variant> variants;
    private final Path otherCheckout;

    private Start(List<Variant> variants, Path otherCheckout) {
        this.variants = variants;
        this.otherCheckout = otherCheckout;
    }

    static Start ofRollcall() {
        return new Start(List.of(Variant.PLAIN, Variant.ROLLCALL), Checkout.folder());
    }

    static Start comparedWith(Path otherCheckout) {
        return new Start(List.of(Variant.PLAIN, Variant.ROLLCALL, Variant.OTHER_BUILD), otherCheckout);
    }

    static Start comparedWithSpringCloud() {
        return new Start(
                List.of(Variant.PLAIN, Variant.ROLLCALL, Variant.ROLLCALL_CLOUD, Variant.CONSUL, Variant.EUREKA),
                Checkout.folder());
    }

    @Override
    public List<MeasuredValue> run(Consumer<String> progress) throws Exception {
        Map<Variant, List<StartedApplication>> runs = new EnumMap<>(Variant.class);
        try (TemporaryFolder folder = TemporaryFolder.create("rollcall-start")) {
            for (int round = 1; round <= ROUNDS; round++) {
                for (Variant variant : variants) {
                    runs.computeIfAbsent(variant, _ -> new ArrayList<>()).add(start(variant, folder.path()));
                }
                progress.accept("start: round " + round + " of " + ROUNDS);
            }
        }
        return new Results(runs).toValues();
    }

    /** Each start gets a new registry, so that no client downloads the entries of earlier starts. */
    private StartedApplication start(Variant variant, Path folder) throws IOException, InterruptedException {
        Path checkout = variant == Variant.OTHER_BUILD ? otherCheckout : Checkout.folder();
        Path jar = checkout.resolve("tests/spring-apps/startup", variant.module, "target/app.jar");
        try (MockRegistry registry =
                        MockRegistry.builder().refreshCallers(false).start();
                Upstream users = registry.upstream("user-service")
                        .instances(1)
                        .respond(200, "user 42")
                        .start()) {
            List<String> options = List.of(
                    "--spring.application.name=order-service",
                    "--server.address=127.0.0.1",
                    "--server.port=0",
                    "--rollcall.instance.version=1.4.0",
                    "--rollcall.instance.env=prod",
                    "--rollcall.defaults.timeout=5s",
                    variant.option(registry.port(), users));
            return StartedApplication.run(folder, jar, options, "/orders/7");
        }
    }

    private record Results(Map<Variant, List<StartedApplication>> runs) {
        List<MeasuredValue> toValues() {
            List<MeasuredValue> values = new ArrayList<>();
            for (Variant variant : runs.keySet()) {
                for (Figure figure : Figure.values()) {
                    values.add(
                            variant == Variant.PLAIN
                                    ? reported(variant.label + ": " + figure.label, baseline(figure), figure.unit)
                                    : reported(
                                            variant.label + " adds: " + figure.label,
                                            increase(variant, figure),
                                            figure.unit));
                }
            }
            if (runs.containsKey(Variant.CONSUL)) {
                for (Variant starter : List.of(Variant.CONSUL, Variant.EUREKA)) {
                    values.add(compare(starter, Figure.CLASSES).atMost(MAX_CLASSES_RATIO));
                    values.add(compare(starter, Figure.CPU));
                }
            } else {
                double percent =
                        100 * increase(Variant.ROLLCALL, Figure.MAIN_THREAD_CPU) / baseline(Figure.MAIN_THREAD_CPU);
                values.add(atMost(MAX_MAIN_THREAD_PERCENT, "Rollcall adds to the main thread", percent, "%"));
            }
            return values;
        }

        private MeasuredValue compare(Variant starter, Figure figure) {
            String label = "added " + figure.label + ", against " + starter.label;
            return reported(label, increase(Variant.ROLLCALL, figure), figure.unit)
                    .withBaseline(increase(starter, figure));
        }

        private double baseline(Figure figure) {
            return median(IntStream.range(0, ROUNDS).mapToDouble(round -> valueOf(Variant.PLAIN, round, figure)));
        }

        /** Compares only starts of the same round, because the machine's speed changes over time. */
        private double increase(Variant variant, Figure figure) {
            return median(IntStream.range(0, ROUNDS)
                    .mapToDouble(round -> valueOf(variant, round, figure) - valueOf(Variant.PLAIN, round, figure)));
        }

        private double valueOf(Variant variant, int round, Figure figure) {
            return figure.extractor.applyAsDouble(
                    requireNonNull(runs.get(variant)).get(round));
        }

        private static double median(DoubleStream values) {
            return values.sorted().toArray()[ROUNDS / 2];
        }
    }
}
