package io.rollcall.benchmarks.peers;

import com.sun.management.OperatingSystemMXBean;
import com.sun.management.UnixOperatingSystemMXBean;
import io.rollcall.Rollcall;
import io.rollcall.benchmarks.machine.Delay;
import io.rollcall.benchmarks.machine.Heap;
import java.io.IOException;
import java.io.InputStream;
import java.lang.management.ManagementFactory;
import java.lang.ref.Reference;
import java.net.URI;
import java.net.URLConnection;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.StringJoiner;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.IntFunction;
import okhttp3.OkHttpClient;
import okhttp3.Request;
import org.apache.curator.x.discovery.ServiceCache;
import org.apache.curator.x.discovery.ServiceDiscovery;

/** The measured process of {@link GatewayExperiment}. It prints its values in one line, and its parent stops it. */
final class GatewayCaller {
    static final int INSTANCES = 5;
    static final int IDLE_SERVICES = 1_000;
    static final int CHECKED_SERVICES = 200;
    private static final int KUBERNETES_SERVICES = 50;
    private static final int SLOW_CALLS = 10_000;
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    enum Scenario {
        SLOW,
        SLOW_JDK,
        WARM,
        WARM_JDK,
        IDLE,
        IDLE_CURATOR,
        CHECKS,
        CHECKS_KUBERNETES
    }

    private interface Step {
        void run(int number) throws Exception;
    }

    private GatewayCaller() {}

    public static void main(String[] args) throws Exception {
        String target = args[1];
        List<String> addresses = Arrays.stream(target.split(","))
                .map(port -> "127.0.0.1:" + port)
                .toList();
        switch (Scenario.valueOf(args[0])) {
            case SLOW -> slowCalls(connect(listOf(addresses)).javaHttpClient(), call -> "s0", addresses);
            case SLOW_JDK -> slowCalls(jdkClient(), call -> addresses.get(call % INSTANCES), addresses);
            case WARM -> {
                OkHttpClient client = connect(listOf(addresses)).httpClient();
                warmCalls(
                        addresses,
                        instance -> client.newCall(new Request.Builder()
                                        .url("http://s" + instance / INSTANCES + "/")
                                        .build())
                                .execute()
                                .close());
            }
            case WARM_JDK -> {
                HttpClient client = jdkClient();
                warmCalls(
                        addresses,
                        instance -> client.send(get(addresses.get(instance), "/"), BodyHandlers.discarding()));
            }
            case IDLE -> {
                Rollcall rollcall = connect("zookeeper://" + target);
                idle(
                        service -> rollcall.service("s" + service),
                        service -> awaitInstances(rollcall, service, INSTANCES));
            }
            case IDLE_CURATOR -> idleCurator(target);
            case CHECKS -> checks(connect(target), CHECKED_SERVICES, INSTANCES);
            case CHECKS_KUBERNETES -> checks(connect(target), KUBERNETES_SERVICES, 1);
        }
    }

    private static Rollcall connect(String registry) {
        return Rollcall.builder()
                .registry(registry)
                .registryTimeout(Duration.ofSeconds(10))
                .build();
    }

    private static HttpClient jdkClient() {
        return HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    }

    private static String listOf(List<String> addresses) {
        StringJoiner services = new StringJoiner(";", "static:", "");
        for (int i = 0; i < addresses.size(); i += INSTANCES) {
            services.add("s" + i / INSTANCES + "=" + String.join(",", addresses.subList(i, i + INSTANCES)));
        }
        return services.toString();
    }

    /** Prints the calls in flight and the threads. */
    private static void slowCalls(HttpClient client, IntFunction<String> host, List<String> addresses)
            throws Exception {
        long filesBefore = openFiles();
        for (int call = 1; call <= SLOW_CALLS; call++) {
            var unused = client.sendAsync(get(host.apply(call), "/hold"), BodyHandlers.discarding());
            if (call % 100 == 0) {
                Delay.of(Duration.ofMillis(100)); // Start 1,000 calls per second.
            }
        }
        Delay.of(Duration.ofSeconds(25)); // Wait for the threads that only opened connections to exit.
        // The instances also count calls that have timed out since, so the open sockets are the upper limit.
        long inFlight = Math.min(openFiles() - filesBefore, count(addresses, "/held"));
        print(inFlight, ManagementFactory.getThreadMXBean().getThreadCount());
    }

    private static long openFiles() {
        return ((UnixOperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean()).getOpenFileDescriptorCount();
    }

    /** Prints the new connections of 2,500 warm calls, and the microseconds of CPU time per call after 60,000 calls. */
    private static void warmCalls(List<String> addresses, Step call) throws Exception {
        Random random = new Random(1);
        Step randomCall = number -> call.run(random.nextInt(addresses.size()));
        repeat(57_500, randomCall);
        int before = count(addresses, "/connections");
        repeat(2_500, randomCall);
        int opened = count(addresses, "/connections") - before;
        long start = cpuNanos();
        repeat(10_000, randomCall);
        print(opened, (cpuNanos() - start) / 1e3 / 10_000);
    }

    private static void idleCurator(String address) throws Exception {
        ServiceDiscovery<Void> discovery = GatewayZookeeper.discovery(GatewayZookeeper.connect(address));
        ExecutorService events = Executors.newSingleThreadExecutor();
        List<ServiceCache<Void>> caches = new ArrayList<>();
        idle(
                service -> {
                    caches.add(discovery
                            .serviceCacheBuilder()
                            .name("s" + service)
                            .executorService(events)
                            .build());
                },
                service -> caches.get(service).start());
    }

    /** Prints the milliseconds of CPU time per minute, and the kilobytes of heap per service. */
    private static void idle(Step watch, Step await) throws Exception {
        watch.run(0); // Load the classes before measuring.
        await.run(0);
        long empty = Heap.used();
        repeat(IDLE_SERVICES - 1, service -> watch.run(service + 1));
        repeat(IDLE_SERVICES - 1, service -> await.run(service + 1));
        Delay.of(Duration.ofSeconds(70)); // The first periodic check has completed by this point.
        long start = cpuNanos();
        Delay.of(Duration.ofMinutes(2));
        double cpuMillis = (cpuNanos() - start) / 1e6 / 2;
        print(cpuMillis, (Heap.used() - empty) / 1e3 / (IDLE_SERVICES - 1));
        Reference.reachabilityFence(watch);
    }

    /** Prints a line at the start and at the end of the time in which the parent counts requests. */
    private static void checks(Rollcall rollcall, int services, int instances) throws Exception {
        repeat(services, service -> rollcall.service("s" + service));
        repeat(services, service -> awaitInstances(rollcall, service, instances));
        Delay.of(Duration.ofSeconds(8));
        print(0, 0);
        Delay.of(Duration.ofSeconds(65));
        print(0, 0);
    }

    private static void awaitInstances(Rollcall rollcall, int service, int instances) {
        rollcall.service("s" + service).awaitInstances(instances, TIMEOUT);
    }

    private static void repeat(int times, Step step) throws Exception {
        for (int number = 0; number < times; number++) {
            step.run(number);
        }
    }

    private static HttpRequest get(String host, String path) {
        return HttpRequest.newBuilder(URI.create("http://" + host + path)).build();
    }

    private static int count(List<String> addresses, String path) throws IOException {
        URLConnection connection = get(addresses.get(0), path).uri().toURL().openConnection();
        connection.setConnectTimeout((int) TIMEOUT.toMillis());
        connection.setReadTimeout((int) TIMEOUT.toMillis());
        try (InputStream body = connection.getInputStream()) {
            return Integer.parseInt(new String(body.readAllBytes(), StandardCharsets.UTF_8));
        }
    }

    private static long cpuNanos() {
        return ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class).getProcessCpuTime();
    }

    private static void print(double first, double second) {
        System.out.println(first + " " + second);
    }
}
