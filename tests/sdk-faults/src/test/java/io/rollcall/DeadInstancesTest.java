package io.rollcall;

import static io.rollcall.testing.process.TestTimeouts.AWAIT_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rollcall.loadbalancer.strategy.Strategies;
import io.rollcall.mock.MockRegistry;
import io.rollcall.mock.instance.RegistrationRequest;
import io.rollcall.model.ServiceInstance;
import io.rollcall.testing.HttpInstance;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.ProxySelector;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketAddress;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import okhttp3.Dns;
import okhttp3.OkHttpClient;
import okhttp3.Request;
import okhttp3.RequestBody;
import okhttp3.Response;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Checks that callers do not notice dead instances that are still listed. */
@Isolated("replaces the proxies of the process")
class DeadInstancesTest {
    private static final Duration TICK_INTERVAL = Duration.ofMillis(5);
    private static final int INSTANCES = 10;
    private static final int CALLERS = 16;
    private static final int CALLS = 400;

    private final ExecutorService callers = Executors.newFixedThreadPool(CALLERS);
    private final List<HttpInstance> instances = IntStream.range(0, INSTANCES)
            .mapToObj(i -> HttpInstance.start("orders", "o-" + i))
            .toList();
    private final List<AutoCloseable> resources = new ArrayList<>();

    @AfterEach
    void close() throws Exception {
        callers.shutdownNow();
        for (int i = resources.size() - 1; i >= 0; i--) {
            resources.get(i).close();
        }
        instances.forEach(HttpInstance::close);
    }

    /**
     * Fault: Half of the listed instances are dead. Calls run out of retries, because the ejection limit keeps dead
     * instances in rotation.
     */
    @ParameterizedTest(name = "{0} of 10, {1}")
    @CsvSource({"1, GET", "5, GET", "9, GET", "1, POST", "5, POST", "9, POST"})
    void noCallFails(int deadCount, String method) throws Exception {
        OkHttpClient http = client(staticUrl(), "least-request");

        kill(deadCount);

        assertThat(failures(startCalls(http, method, CALLS))).isEmpty();
    }

    static List<String> strategies() {
        return List.copyOf(Strategies.names());
    }

    @ParameterizedTest
    @MethodSource("strategies")
    void noCallFailsWithAnyStrategy(String strategy) throws Exception {
        OkHttpClient http = client(staticUrl(), strategy);

        kill(INSTANCES - 1);

        assertThat(failures(startCalls(http, "POST", CALLS))).isEmpty();
    }

    @Test
    @EnabledOnOs(OS.LINUX) // Linux ignores connection attempts if the backlog is full.
    void noCallFailsIfHostsAreUnreachable() throws Exception {
        String sockets = unresponsiveHost() + "," + unresponsiveHost() + ","
                + instances.get(0).instance().build().authority();
        OkHttpClient http = client("static:orders=" + sockets, 3, "round-robin");

        assertThat(failures(startCalls(http, "POST", CALLERS))).isEmpty();

        await().untilAsserted(() -> assertThat(
                        rollcall().service("orders").explain().toString())
                .containsPattern("can be reached +3 → 1 .*not reachable \\(no connection could be made\\)"));
    }

    @Test
    void restoresInstanceResolvedByCustomDns() {
        AtomicReference<String> address = new AtomicReference<>("127.0.0.2"); // Nothing listens at this address.
        Dns dns = host -> List.of(InetAddress.getByName(address.get()));

        assertRecovers("o-0", new OkHttpClient.Builder().dns(dns).build(), () -> address.set("127.0.0.1"));
    }

    @Test
    void restoresInstanceDespiteSocksProxy() {
        AtomicReference<String> address = new AtomicReference<>("127.0.0.2");
        Dns dns = host -> List.of(InetAddress.getByName(address.get()));
        ProxySelector defaultSelector = ProxySelector.getDefault();
        ProxySelector.setDefault(
                new DeadSocksProxy(instances.get(0).instance().build().port(), defaultSelector));
        try {
            assertRecovers("o-0", new OkHttpClient.Builder().dns(dns).build(), () -> address.set("127.0.0.1"));
        } finally {
            ProxySelector.setDefault(defaultSelector);
        }
    }

    private void assertRecovers(String id, OkHttpClient base, Runnable recovery) {
        String sockets = "node.example:" + instances.get(0).instance().build().port() + ","
                + instances.get(1).instance().build().authority();
        client("static:orders=" + sockets, 2, "round-robin");
        OkHttpClient http = rollcall().httpClient(base);
        await().untilAsserted(() -> {
            assertThat(List.of(call(http, "GET"), call(http, "GET"))).containsOnly("o-1");
            assertThat(rollcall().service("orders").explain().toString()).contains("not reachable");
        });

        recovery.run();

        await().untilAsserted(() -> assertThat(call(http, "GET")).isEqualTo(id));
    }

    /** Selects a proxy that refuses connections, for sockets to one port of any host. */
    private static final class DeadSocksProxy extends ProxySelector {
        private final int port;
        private final ProxySelector defaultSelector;

        DeadSocksProxy(int port, ProxySelector defaultSelector) {
            this.port = port;
            this.defaultSelector = defaultSelector;
        }

        @Override
        public List<Proxy> select(URI uri) {
            return uri.getScheme().equals("socket") && uri.toString().endsWith(":" + port)
                    ? List.of(new Proxy(Proxy.Type.SOCKS, new InetSocketAddress("127.0.0.2", port)))
                    : defaultSelector.select(uri);
        }

        @Override
        public void connectFailed(URI uri, SocketAddress address, IOException e) {}
    }

    /** Returns the address of a socket that does not respond to connection attempts. */
    private String unresponsiveHost() throws IOException {
        ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        resources.add(server);
        boolean accepted = true;
        while (accepted) {
            Socket client = new Socket();
            resources.add(client);
            try {
                client.connect(server.getLocalSocketAddress(), 100);
            } catch (SocketTimeoutException e) {
                accepted = false;
            }
        }
        return "127.0.0.1:" + server.getLocalPort();
    }

    static Stream<Arguments> loads() {
        Stream<Arguments> highLoads = strategies().stream()
                .flatMap(strategy ->
                        Stream.of(1, 5, 9).map(deadCount -> Arguments.of("static", strategy, deadCount, 2_000)));
        Stream<Arguments> lowLoads = Stream.of("static", "leases")
                .flatMap(registry -> IntStream.range(1, INSTANCES)
                        .mapToObj(deadCount -> Arguments.of(registry, "least-request", deadCount, 200)));
        return Stream.concat(highLoads, lowLoads);
    }

    @Tag("slow")
    @ParameterizedTest(name = "{0}, {1}, {2} of 10, {3} calls/s")
    @MethodSource("loads")
    void noCallFailsUnderLoad(String registry, String strategy, int deadCount, int perSecond) throws Exception {
        OkHttpClient http = client(registry.equals("leases") ? startRegistry() : staticUrl(), strategy);
        ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
        resources.add(timer::shutdownNow);
        List<Future<String>> calls = new ArrayList<>();
        int callsPerTick = (int) (perSecond * TICK_INTERVAL.toMillis() / 1_000);

        Future<?> loadTask = timer.scheduleAtFixedRate(
                () -> calls.addAll(startCalls(http, "GET", callsPerTick)),
                0,
                TICK_INTERVAL.toMillis(),
                TimeUnit.MILLISECONDS);
        timer.schedule(() -> kill(deadCount), 500, TimeUnit.MILLISECONDS).get();
        timer.schedule(() -> loadTask.cancel(false), 1_000, TimeUnit.MILLISECONDS)
                .get();

        assertThat(failures(calls)).isEmpty();
        assertThat(calls).hasSizeGreaterThan(perSecond);
    }

    /** Returns a {@code static:} URL that lists all instances. */
    private String staticUrl() {
        return instances.stream()
                .map(instance -> instance.instance().build())
                .map(ServiceInstance::authority)
                .collect(Collectors.joining(",", "static:orders=", ""));
    }

    /** Returns the URL of a registry that lists all instances until their leases expire. */
    private String startRegistry() {
        MockRegistry registry = MockRegistry.builder().refreshCallers(false).start();
        resources.add(registry);
        for (HttpInstance server : instances) {
            ServiceInstance instance = server.instance().build();
            registry.register(RegistrationRequest.of("orders", instance.host(), instance.port())
                    .id(instance.id())
                    .build());
        }
        return registry.uri().toString();
    }

    private OkHttpClient client(String registry, String strategy) {
        return client(registry, INSTANCES, strategy);
    }

    private OkHttpClient client(String registry, int size, String strategy) {
        Rollcall rollcall = Rollcall.builder()
                .registry(registry)
                .service("orders", policy -> policy.strategy(strategy))
                .build();
        resources.add(rollcall);
        rollcall.service("orders").awaitInstances(size, AWAIT_TIMEOUT);
        return rollcall.httpClient();
    }

    /** Returns the caller's Rollcall, which is the last resource that was opened. */
    private Rollcall rollcall() {
        return (Rollcall) resources.get(resources.size() - 1);
    }

    private void kill(int count) {
        instances.subList(0, count).forEach(HttpInstance::close);
    }

    private List<Future<String>> startCalls(OkHttpClient http, String method, int calls) {
        return Stream.generate(() -> callers.submit(() -> call(http, method)))
                .limit(calls)
                .toList();
    }

    /** Returns the results of the calls that got no response from an instance. */
    private static List<String> failures(List<Future<String>> calls) throws Exception {
        List<String> failures = new ArrayList<>();
        for (Future<String> call : calls) {
            String result = call.get(AWAIT_TIMEOUT.toSeconds(), TimeUnit.SECONDS);
            if (!result.startsWith("o-")) {
                failures.add(result);
            }
        }
        return failures;
    }

    private static String call(OkHttpClient http, String method) {
        RequestBody body = method.equals("POST") ? RequestBody.create("order", null) : null;
        Request request =
                new Request.Builder().url("http://orders/").method(method, body).build();
        try (Response response = http.newCall(request).execute()) {
            return text(response);
        } catch (IOException e) {
            return e.toString();
        }
    }

    /** Reads the body. If a server dies in the middle of a response, no other instance can complete that response. */
    private static String text(Response response) {
        try {
            return response.body().string();
        } catch (IOException e) {
            return "o-… was killed in the middle of its response";
        }
    }
}
