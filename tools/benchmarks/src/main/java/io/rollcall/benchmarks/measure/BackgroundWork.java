package io.rollcall.benchmarks.measure;

import io.rollcall.benchmarks.experiment.Experiment;
import io.rollcall.benchmarks.experiment.MeasuredValue;
import io.rollcall.benchmarks.machine.ServerProcess;
import io.rollcall.mock.MockRegistry;
import io.rollcall.mock.clock.VirtualClock;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Measures what rarely called services cost their caller. This process serves the mock registry's Eureka API, and
 * replaces an instance every 5 s. Each {@link QuietCaller} has its own process, and all callers run concurrently.
 *
 * @param otherCheckout the checkout of another build to compare with, or null
 */
record BackgroundWork(@Nullable Path otherCheckout) implements Experiment {
    private static final int MAX_SERVICES = 200;
    private static final int INSTANCES = 10 * MAX_SERVICES;
    private static final Duration REPLACEMENT_INTERVAL = Duration.ofSeconds(5);

    private record Run(int services, CallerProcesses callers) {}

    @Override
    public List<MeasuredValue> run(Consumer<String> progress) throws IOException, InterruptedException {
        try (MockRegistry registry = MockRegistry.builder()
                .clock(VirtualClock.create())
                .journalSize(1)
                .start()) {
            for (int number = 0; number < INSTANCES; number++) {
                addInstance(registry, number);
            }
            // A long-running registry's delta no longer has the first registrations.
            registry.uri().resolve("/eureka/apps/delta").toURL().openStream().close();
            registry.clock().advance(Duration.ofMinutes(4));

            List<Run> runs = List.of(startRun(registry, 30), startRun(registry, MAX_SERVICES));
            progress.accept("background: measuring for " + QuietCaller.PHASE_DURATION.toMinutes()
                    + " min, after an equally long warm-up");
            for (int step = 0;
                    !runs.get(1).callers.caller().waitFor(REPLACEMENT_INTERVAL.toSeconds(), TimeUnit.SECONDS);
                    step++) {
                int number = step * 37 % INSTANCES; // The stride spreads the replacements over the services.
                addInstance(registry, number + INSTANCES);
                registry.deregister(QuietCaller.serviceName(number % MAX_SERVICES), "instance-" + number);
                registry.clock().advance(REPLACEMENT_INTERVAL);
            }
            List<MeasuredValue> figures = new ArrayList<>();
            for (Run run : runs) {
                figures.add(run.callers.readFigure(run.services + " services: CPU time per minute", "ms"));
                figures.add(run.callers.readFigure(run.services + " services: allocation per minute", "MB"));
            }
            return figures;
        }
    }

    private static void addInstance(MockRegistry registry, int number) {
        int position = number % INSTANCES / MAX_SERVICES;
        registry.add(
                QuietCaller.serviceName(number % MAX_SERVICES),
                "http://127.0.0.1:" + (20_000 + number),
                instance -> instance.id("instance-" + number)
                        .version(position < 8 ? "1.0.0" : "2.0.0")
                        .metadata("zone", "zone-" + position % 3));
    }

    private Run startRun(MockRegistry registry, int services) throws IOException {
        List<String> command = ServerProcess.javaCommand(QuietCaller.class, registry.port(), services);
        return new Run(services, CallerProcesses.start(command, otherCheckout));
    }
}
