package io.rollcall.benchmarks.measure;

import static io.rollcall.benchmarks.experiment.MeasuredValue.reported;

import io.rollcall.benchmarks.experiment.Experiment;
import io.rollcall.benchmarks.experiment.MeasuredValue;
import io.rollcall.benchmarks.machine.ProcessUsage;
import io.rollcall.benchmarks.machine.Samples;
import io.rollcall.benchmarks.machine.TemporaryFolder;
import io.rollcall.benchmarks.machine.Workers;
import io.rollcall.benchmarks.measure.Consumption.Owner;
import io.rollcall.mock.MockRegistry;
import io.rollcall.mock.upstream.Upstream;
import io.rollcall.time.TimeSource;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import okhttp3.OkHttpClient;
import okhttp3.Request;
import okhttp3.Response;
import tools.jackson.databind.json.JsonMapper;

/**
 * Compares Spring Cloud LoadBalancer with Rollcall for complete calls through Spring's HTTP clients.
 *
 * <p>Each load balancer runs in its own process of the same application, so both use the same HTTP libraries. The two
 * processes take turns making calls. The called instances run in the benchmark's process. JIT compilation varies
 * between runs, so the experiment is repeated with a second pair of processes. A turn has a fixed number of calls
 * instead of a fixed duration, so that the JIT compiler can finish even on a busy machine.
 */
final class SpringClients implements Experiment {
    private static final int PAIRS = 2;
    private static final int TURNS = 3;
    private static final int INSTANCES = 3;
    private static final int CALLERS = 8;
    /** The number of warm-up calls per caller. After 2,000 calls, much code is not yet compiled. */
    private static final int WARM_UP_CALLS = 7_000;
    /**
     * The number of calls per caller in each measurement. With only 1,000 calls, a single garbage collection would
     * distort the result.
     */
    private static final int CALLS_PER_TURN = 4_000;

    /** The number of calls per caller in the measurement with a slow instance. */
    private static final int CALLS_PER_SLOW_TURN = 100;

    private static final Duration LATENCY = Duration.ofMillis(10);
    private static final Duration SLOW_LATENCY = Duration.ofMillis(100);

    private final TimeSource time = TimeSource.system();
    private final OkHttpClient http =
            new OkHttpClient.Builder().readTimeout(Duration.ofMinutes(10)).build();
    private final Map<Setup, Calls> measurements = new HashMap<>();

    private enum Balancer {
        SPRING,
        ROLLCALL
    }

    private enum Client {
        REST_CLIENT("RestClient"),
        WEB_CLIENT("WebClient"),
        FEIGN("Feign"),
        GATEWAY("gateway");

        private final String label;

        Client(String label) {
            this.label = label;
        }
    }

    /**
     * A combination of client and load balancer.
     *
     * @param slow whether one instance takes 100 ms to respond, and the other instances take 10 ms
     */
    private record Setup(Client client, Balancer balancer, boolean slow) {}

    /**
     * The measurements of several turns.
     *
     * @param cpu the application's CPU time per call apart from the JIT compiler, with one sample per turn
     * @param instancesCpu the instances' CPU time per call, with one sample per turn
     * @param latencies the latencies of all calls
     * @param means the mean latency of each turn
     */
    private record Calls(Samples cpu, Samples instancesCpu, Samples latencies, Samples means) {
        private Calls() {
            this(new Samples(), new Samples(), new Samples(), new Samples());
        }

        /** Returns the throughput. Each caller waits for a response before it makes the next call. */
        private double perSecond() {
            return CALLERS * 1e9 / means.percentile(0.5);
        }
    }

    @Override
    public List<MeasuredValue> run(Consumer<String> progress) throws Exception {
        try (TemporaryFolder folder = TemporaryFolder.create("rollcall-clients");
                MockRegistry registry =
                        MockRegistry.builder().refreshCallers(false).start();
                Upstream users = registry.upstream("user-service")
                        .instances(INSTANCES)
                        .respond(200, "ok")
                        .start()) {
            for (int pair = 1; pair <= PAIRS; pair++) {
                try (SpringProcess spring = start(folder.path(), springCloudOptions(users));
                        SpringProcess rollcall =
                                start(folder.path(), List.of("--rollcall.registry=" + registry.uri()))) {
                    List<SpringProcess> applications = List.of(spring, rollcall);
                    for (int turn = 0; turn <= TURNS; turn++) {
                        runTurn(
                                applications,
                                turn == 0 ? WARM_UP_CALLS : CALLS_PER_TURN,
                                turn > 0 ? measurements : new HashMap<>(),
                                false);
                    }
                    progress.accept("load-balanced: processes " + pair + " of " + PAIRS);
                    if (pair == PAIRS) {
                        for (int i = 0; i < INSTANCES; i++) {
                            users.instance(i).latency(i == 0 ? SLOW_LATENCY : LATENCY);
                        }
                        runTurn(applications, CALLS_PER_SLOW_TURN, measurements, true);
                    }
                }
            }
        } finally {
            http.connectionPool().evictAll();
            http.dispatcher().executorService().shutdown();
        }
        return Stream.of(Client.values()).flatMap(this::figures).toList();
    }

    private static List<String> springCloudOptions(Upstream users) {
        List<String> options = new ArrayList<>(List.of("--rollcall.enabled=false"));
        for (int i = 0; i < INSTANCES; i++) {
            options.add("--spring.cloud.discovery.client.simple.instances.user-service[" + i + "].uri="
                    + users.instance(i).uri());
        }
        return options;
    }

    private static SpringProcess start(Path folder, List<String> options) throws IOException {
        List<String> arguments = new ArrayList<>(options);
        arguments.add("--eureka.client.enabled=false");
        return SpringProcess.start(folder, List.of(ProcessUsage.JVM_OPTION), SpringProcess.GATEWAY_JAR, arguments);
    }

    /** Runs each HTTP client with Spring Cloud LoadBalancer, and then with Rollcall. */
    private void runTurn(List<SpringProcess> applications, int count, Map<Setup, Calls> calls, boolean slow)
            throws Exception {
        for (Client client : Client.values()) {
            for (Balancer balancer : Balancer.values()) {
                measureCalls(
                        applications.get(balancer.ordinal()),
                        client,
                        count,
                        calls.computeIfAbsent(new Setup(client, balancer, slow), setup -> new Calls()));
            }
        }
    }

    private void measureCalls(SpringProcess application, Client client, int count, Calls calls) throws Exception {
        String url = "http://127.0.0.1:" + application.awaitPort();
        Samples latencies = new Samples();
        Consumption initialUsage = Consumption.snapshot();
        ProcessUsage initialCpu = ProcessUsage.of(application.process());
        Workers.run(CALLERS, caller -> {
            if (client == Client.GATEWAY) {
                for (int i = 0; i < count; i++) {
                    long start = time.nanoTime();
                    get(url + "/users/7");
                    latencies.add(time.nanoTime() - start);
                }
            } else {
                String latenciesJson = get(url + "/calls/" + client.label + "?count=" + count);
                LongStream.of(JsonMapper.shared().readValue(latenciesJson, long[].class))
                        .forEach(latencies::add);
            }
        });
        int callCount = latencies.count();
        calls.cpu.add(ProcessUsage.of(application.process()).since(initialCpu).cpuNanos() / callCount);
        calls.instancesCpu.add(Consumption.snapshot().since(initialUsage).nanos(Owner.REGISTRY) / callCount);
        calls.means.add(latencies.sum() / callCount);
        calls.latencies.add(latencies);
    }

    private String get(String url) throws IOException {
        try (Response response =
                http.newCall(new Request.Builder().url(url).build()).execute()) {
            String body = response.body().string();
            if (!response.isSuccessful()) {
                throw new IOException(response + ": " + body);
            }
            return body;
        }
    }

    private Stream<MeasuredValue> figures(Client client) {
        Calls spring = measurementsOf(client, Balancer.SPRING, false);
        Calls rollcall = measurementsOf(client, Balancer.ROLLCALL, false);
        MeasuredValue throughput = reported(client.label + ", calls per second", rollcall.perSecond(), "")
                .withBaseline(spring.perSecond());
        Calls springSlow = measurementsOf(client, Balancer.SPRING, true);
        Calls rollcallSlow = measurementsOf(client, Balancer.ROLLCALL, true);
        return Stream.of(
                reported(client.label + ", CPU time per call", rollcall.cpu.micros(0.5), "µs")
                        .withBaseline(spring.cpu.micros(0.5))
                        .atMost(1.6),
                reported(client.label + ", CPU time of the instance", rollcall.instancesCpu.micros(0.5), "µs")
                        .withBaseline(spring.instancesCpu.micros(0.5)),
                client == Client.GATEWAY ? throughput.atLeast(0.8) : throughput,
                reported(client.label + ", one of 3 is slow: calls per second", rollcallSlow.perSecond(), "")
                        .withBaseline(springSlow.perSecond())
                        .atLeast(1.8),
                reported(client.label + ", one of 3 is slow: p90", rollcallSlow.latencies.millis(0.9), "ms")
                        .withBaseline(springSlow.latencies.millis(0.9))
                        .atMost(0.33));
    }

    private Calls measurementsOf(Client client, Balancer balancer, boolean slow) {
        return measurements.getOrDefault(new Setup(client, balancer, slow), new Calls());
    }
}
