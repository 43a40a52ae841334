package io.rollcall.benchmarks.measure;

import static io.rollcall.benchmarks.experiment.MeasuredValue.reported;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.rollcall.benchmarks.experiment.Experiment;
import io.rollcall.benchmarks.experiment.MeasuredValue;
import io.rollcall.benchmarks.machine.Delay;
import io.rollcall.benchmarks.machine.Spent;
import io.rollcall.benchmarks.machine.TemporaryFolder;
import io.rollcall.mock.MockRegistry;
import io.rollcall.mock.upstream.Upstream;
import io.rollcall.mock.upstream.UpstreamInstance;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.ToLongFunction;
import java.util.stream.IntStream;
import tools.jackson.databind.json.JsonMapper;

/**
 * Compares Spring Cloud LoadBalancer with Rollcall in an application with Actuator, Prometheus and a timeout. Measures
 * the first call of the process and to each service, the allocation that balancing adds to later calls, and the series.
 *
 * <p>Each load balancer runs in its own process, which measures itself. Spring Cloud LoadBalancer has a fixed instance,
 * so only Rollcall pays for registry lookups.
 */
final class SpringClientCosts implements Experiment {
    private static final String JAR = "tests/spring-apps/boot-4.1-actuator/target/app.jar";
    /** Sets the read timeout of RestTemplate, which has none by default. */
    private static final List<String> JVM_OPTIONS = List.of("-Dsun.net.client.defaultReadTimeout=10000");

    private static final String GATEWAY = "gateway";
    private static final List<String> CLIENTS = List.of(GATEWAY, "RestTemplate", "WebClient", "Feign");
    /** The first service of RestTemplate, which gets the cold call and the faults. */
    private static final String FIRST_SERVICE = "s1x0";

    private static final int SERVICES_PER_CLIENT = 50;
    /** The calls to these services load the classes, and are not measured. */
    private static final int WARM_UP_SERVICES = 10;

    private static final int MEASURED_SERVICES = SERVICES_PER_CLIENT - WARM_UP_SERVICES;
    private static final int WARM_UP_CALLS = 1_000;
    private static final int MEASURED_CALLS = 500;

    private static final double MAX_FIRST_ALLOCATION_RATIO = 0.25;
    private static final double MAX_FIRST_CPU_RATIO = 0.5;
    private static final double MAX_HEAP_RATIO = 0.5;
    private static final double MAX_ADDED_KB = 25;

    /** The application's report on a series of calls. */
    private record Cost(Spent callingThreads, Spent allThreads, long classes) {}

    /** The totals for the first calls to all measured services. */
    private record FirstCalls(Cost cost, long heapBytes, long series) {}

    @Override
    public List<MeasuredValue> run(Consumer<String> progress) throws Exception {
        try (TemporaryFolder folder = TemporaryFolder.create("rollcall-costs");
                MockRegistry registry =
                        MockRegistry.builder().refreshCallers(false).start();
                Upstream upstream =
                        registry.upstream("instance").respond(200, "ok").start()) {
            String instanceUrl = upstream.instance(0).uri().toString();
            List<String> springOptions = createOptions(instanceUrl, "--rollcall.enabled=false");
            List<String> rollcallOptions = createOptions(instanceUrl, "--rollcall.registry=" + registry.uri());
            for (String client : CLIENTS) {
                servicesOf(client).forEach(service -> registry.add(service, instanceUrl));
            }
            try (SpringProcess spring = SpringProcess.start(folder.path(), JVM_OPTIONS, JAR, springOptions);
                    SpringProcess rollcall = SpringProcess.start(folder.path(), JVM_OPTIONS, JAR, rollcallOptions)) {
                return compare(Application.await(spring, upstream), Application.await(rollcall, upstream), progress);
            }
        }
    }

    private static List<String> servicesOf(String client) {
        return IntStream.range(0, SERVICES_PER_CLIENT)
                .mapToObj(i -> "s" + CLIENTS.indexOf(client) + "x" + i)
                .toList();
    }

    private static List<String> createOptions(String instanceUrl, String discoveryOption) {
        List<String> routes = new ArrayList<>(List.of("direct=" + instanceUrl + ",Path=/direct"));
        servicesOf(GATEWAY).forEach(service -> routes.add(service + "=lb://" + service + ",Path=/" + service));
        List<String> options = new ArrayList<>(List.of(discoveryOption, "--instance-url=" + instanceUrl));
        for (int i = 0; i < routes.size(); i++) {
            options.add("--spring.cloud.gateway.server.webflux.routes[" + i + "]=" + routes.get(i));
        }
        return options;
    }

    private static List<MeasuredValue> compare(Application spring, Application rollcall, Consumer<String> progress)
            throws IOException {
        List<MeasuredValue> values = new ArrayList<>();
        // The very first call of a process loads the classes.
        Cost springCost = spring.callFirstService();
        Cost cost = rollcall.callFirstService();
        values.add(reported("cold call, classes loaded", cost.classes, "").withBaseline(springCost.classes));
        values.add(reported("cold call, all threads: CPU", cost.allThreads.cpuNanos() / 1e6, "ms")
                .withBaseline(springCost.allThreads.cpuNanos() / 1e6));
        for (String client : CLIENTS) {
            progress.accept("first-calls: first calls with " + client);
            values.addAll(new Comparison(client, spring.measureFirstCalls(client), rollcall.measureFirstCalls(client))
                    .summarize());
        }
        for (String client : CLIENTS) {
            progress.accept("first-calls: later calls with " + client);
            values.add(
                    reported(client + ", allocation that Spring adds to a call", spring.measureAddedKb(client), "KB"));
            values.add(MeasuredValue.atMost(
                    MAX_ADDED_KB,
                    client + ", allocation that Rollcall adds to a call",
                    rollcall.measureAddedKb(client),
                    "KB"));
        }
        values.add(reported("RestTemplate, series after four faults", rollcall.countSeriesAfterFaults(), "")
                .withBaseline(spring.countSeriesAfterFaults()));
        return values;
    }

    private record Comparison(String client, FirstCalls spring, FirstCalls rollcall) {
        List<MeasuredValue> summarize() {
            return List.of(
                    compare("calling threads: allocated", "KB", 1e3, calls -> calls.cost.callingThreads.bytes())
                            .atMost(MAX_FIRST_ALLOCATION_RATIO),
                    compare("calling threads: CPU", "ms", 1e6, calls -> calls.cost.callingThreads.cpuNanos())
                            .atMost(MAX_FIRST_CPU_RATIO),
                    compare("all threads: allocated", "KB", 1e3, calls -> calls.cost.allThreads.bytes()),
                    compare("all threads: CPU", "ms", 1e6, calls -> calls.cost.allThreads.cpuNanos()),
                    compare("retained heap", "KB", 1e3, FirstCalls::heapBytes).atMost(MAX_HEAP_RATIO),
                    reported(
                            client + ", series per service with Spring",
                            (double) spring.series / MEASURED_SERVICES,
                            ""),
                    reported(
                            client + ", series per service with Rollcall",
                            (double) rollcall.series / MEASURED_SERVICES,
                            ""));
        }

        private MeasuredValue compare(String figure, String unit, double unitSize, ToLongFunction<FirstCalls> total) {
            double divisor = unitSize * MEASURED_SERVICES;
            return reported(client + ", first call, " + figure, total.applyAsLong(rollcall) / divisor, unit)
                    .withBaseline(total.applyAsLong(spring) / divisor);
        }
    }

    private record Application(String url, UpstreamInstance instance) {
        static Application await(SpringProcess process, Upstream upstream) throws IOException, InterruptedException {
            process.awaitStart();
            Delay.sleep(Duration.ofSeconds(5)); // The rest of the startup must not count as the cost of a call.
            return new Application("http://127.0.0.1:" + process.awaitPort(), upstream.instance(0));
        }

        Cost callFirstService() throws IOException {
            return call("RestTemplate", List.of("http://" + FIRST_SERVICE), 1);
        }

        FirstCalls measureFirstCalls(String client) throws IOException {
            List<String> urls = serviceUrls(client);
            call(client, urls.subList(0, WARM_UP_SERVICES), 1);
            // The first request to each of these endpoints creates meters and caches.
            measureHeap();
            countSeries("");
            long initialSeries = countSeries("");
            long initialHeap = measureHeap();
            Cost cost = call(client, urls.subList(WARM_UP_SERVICES, SERVICES_PER_CLIENT), 1);
            return new FirstCalls(cost, measureHeap() - initialHeap, countSeries("") - initialSeries);
        }

        /** Calls a service that responds with 500, 503 and 429, and then times out. Returns its number of series. */
        long countSeriesAfterFaults() throws IOException {
            for (int status : List.of(500, 503, 429, 200)) {
                instance.respond(status, "");
                instance.latency(status == 200 ? Duration.ofMinutes(1) : Duration.ZERO);
                try {
                    callFirstService();
                } catch (IOException expected) {
                    // The application responds with 500 if its call fails.
                }
            }
            return countSeries(FIRST_SERVICE);
        }

        /** Returns how much more all threads allocate for a balanced call than for a direct call. */
        double measureAddedKb(String client) throws IOException {
            measureAddedBytes(client, WARM_UP_CALLS);
            return measureAddedBytes(client, MEASURED_CALLS) / 1e3 / MEASURED_CALLS;
        }

        private long measureAddedBytes(String client, int count) throws IOException {
            Cost balancedCost = call(client, serviceUrls(client).subList(0, 1), count);
            Cost directCost = client.equals(GATEWAY)
                    ? call(client, List.of(url + "/direct"), count)
                    : call("direct-" + client, List.of(instance.uri().toString()), count);
            return balancedCost.allThreads.bytes() - directCost.allThreads.bytes();
        }

        private List<String> serviceUrls(String client) {
            String prefix = client.equals(GATEWAY) ? url + "/" : "http://";
            return servicesOf(client).stream().map(service -> prefix + service).toList();
        }

        private Cost call(String client, List<String> urls, int count) throws IOException {
            String json = get("/cost/" + client + "?count=" + count + "&urls=" + String.join(",", urls));
            return JsonMapper.shared().readValue(json, Cost.class);
        }

        private long measureHeap() throws IOException {
            return Long.parseLong(get("/heap"));
        }

        /** Returns the number of series whose name or labels contain {@code text}. */
        private long countSeries(String text) throws IOException {
            return get("/actuator/prometheus")
                    .lines()
                    .filter(line -> !line.startsWith("#") && line.contains(text))
                    .count();
        }

        private String get(String path) throws IOException {
            try (InputStream body = URI.create(url + path).toURL().openStream()) {
                return new String(body.readAllBytes(), UTF_8);
            }
        }
    }
}
