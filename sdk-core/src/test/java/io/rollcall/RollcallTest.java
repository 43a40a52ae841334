package io.rollcall;

import static io.rollcall.testing.process.TestTimeouts.AWAIT_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.rollcall.loadbalancer.NoInstanceException;
import io.rollcall.mock.MockRegistry;
import io.rollcall.mock.MockRegistryBuilder;
import io.rollcall.mock.instance.RegistrationRequest;
import io.rollcall.mock.request.Operation;
import io.rollcall.model.InstanceStatus;
import io.rollcall.model.ServiceInstance;
import io.rollcall.registration.Registration;
import io.rollcall.registry.RegistryException;
import io.rollcall.testing.HttpInstance;
import io.rollcall.testing.LongTimeouts;
import io.rollcall.testing.PushedSnapshots;
import io.rollcall.testing.StartedThreads;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import okhttp3.Call;
import okhttp3.Callback;
import okhttp3.OkHttpClient;
import okhttp3.Request;
import okhttp3.Response;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class RollcallTest {

    private final MockRegistry registry =
            MockRegistry.builder().refreshCallers(false).start();
    private final String url = registry.uri().toString();
    private final List<AutoCloseable> closeables = new ArrayList<>(List.of(registry));

    @AfterEach
    void tearDown() throws Exception {
        for (int i = closeables.size() - 1; i >= 0; i--) {
            closeables.get(i).close();
        }
    }

    @Test
    void callsInstanceRegisteredByAnotherProcess() throws IOException {
        HttpInstance server = startInstance("u-1");
        connect().register(server.instance().version("1.4.0").build()).awaitUp(AWAIT_TIMEOUT);

        Rollcall caller = connect();

        assertThat(caller.service("user-service").choose().id()).isEqualTo("u-1");
        assertThat(caller.services()).containsExactly("user-service");
        assertThat(call(caller.httpClient())).isEqualTo("u-1");
    }

    @Test
    void resolvesServiceFromUrlForThirdPartyClients() {
        Rollcall caller = connect();

        assertThat(caller.serviceOf(URI.create("https://user-service/users/42")))
                .contains(caller.service("user-service"));
        assertThat(caller.serviceOf(URI.create("http://user-service:8080/"))).isEmpty();
        assertThat(caller.serviceOf(URI.create("http://example.com/"))).isEmpty();
        assertThat(caller.serviceOf(URI.create("lb://user-service/"))).isEmpty();
    }

    /** Callers normally retain instances that expire together for 30 s. */
    @Test
    void callersDropInstancesThatTestExpires() {
        try (MockRegistry expiringRegistry =
                        MockRegistry.builder().refreshCallers(false).start();
                Rollcall caller = LongTimeouts.builder(expiringRegistry.uri()).build()) {
            for (int i = 0; i < 5; i++) {
                expiringRegistry.register(RegistrationRequest.of("users", "10.0.0." + i, 8080)
                        .id("u-" + i)
                        .build());
            }
            caller.service("users").awaitInstances(5, Duration.ofSeconds(60));

            expiringRegistry.expire("users", "u-0");
            expiringRegistry.expire("users", "u-1");
            expiringRegistry.clock().advance(Duration.ofSeconds(31));

            await().atMost(Duration.ofSeconds(20))
                    .until(() -> caller.service("users").instances().isEmpty());
        }
    }

    /** Fault: In a container with 0.2 CPUs, the first call fails because the lookup times out. */
    @Test
    void firstCallWaitsForSlowLookup() {
        connect().register(instance("u-1")).awaitUp(AWAIT_TIMEOUT);
        Duration lookupDelay = Duration.ofMillis(2_100);
        registry.faults()
                .on(Operation.INSTANCES, Operation.EVENTS)
                .delay(lookupDelay)
                .untilCleared();

        Rollcall caller = closeAfterTest(
                Rollcall.builder().registry(url).registryTimeout(AWAIT_TIMEOUT).build());

        assertThat(caller.service("user-service").choose().id()).isEqualTo("u-1");
    }

    @Test
    void changesArePushed() {
        PushedSnapshots pushes = new PushedSnapshots();
        DiscoveredService service = closeAfterTest(
                        LongTimeouts.builder(registry.uri()).listener(pushes).build())
                .service("user-service");
        List<String> changes = new CopyOnWriteArrayList<>();
        service.onChange(change -> changes.add("+" + change.added().size() + " -"
                + change.removed().size() + " ~" + change.changed().size()));
        assertThatThrownBy(service::choose).isInstanceOf(NoInstanceException.class);

        Registration registration = connect().register(instance("u-1"));
        pushes.awaitPush("user-service", 1);
        registration.setStatus(InstanceStatus.DRAINING);
        pushes.awaitPush(
                "user-service",
                snapshot -> snapshot.instances().stream()
                        .anyMatch(instance -> instance.status() == InstanceStatus.DRAINING));
        await().until(() -> changes.size() == 2);
        registration.close();

        await().untilAsserted(() -> assertThat(changes).containsExactly("+1 -0 ~0", "+0 -0 ~1", "+0 -1 ~0"));
        assertThat(service.instances()).isEmpty();
    }

    @Test
    @Tag("extended")
    void hangingListenersDelayNoHeartbeat() {
        MockRegistry fastRegistry = startRegistry(MockRegistry.builder()
                .refreshCallers(false)
                .heartbeat(Duration.ofMillis(300))
                .ttl(Duration.ofSeconds(1))
                .sweepInterval(Duration.ofMillis(100)));
        Rollcall rollcall = closeAfterTest(LongTimeouts.connect(fastRegistry.uri()));
        CountDownLatch release = new CountDownLatch(1);
        CountDownLatch listenersBlocked = new CountDownLatch(2);
        for (String service : List.of("a", "b", "c", "d", "e")) {
            rollcall.service(service).onChange(change -> {
                listenersBlocked.countDown();
                await().until(() -> release.getCount() == 0);
            });
            fastRegistry.register(io.rollcall.mock.instance.RegistrationRequest.of(service, "127.0.0.1", 1)
                    .build());
        }
        await().until(() -> listenersBlocked.getCount() == 0);

        rollcall.register(instance("u-1")).awaitUp(AWAIT_TIMEOUT);

        await().during(Duration.ofMillis(2_500))
                .until(() -> fastRegistry.instances("user-service").size() == 1);
        release.countDown();
    }

    @Test
    void noCallFailsWhileInstancesAndTheRegistryDie() throws IOException {
        HttpInstance victim = startInstance("u-1");
        Rollcall provider = connect();
        provider.register(victim.instance().build());
        provider.register(startInstance("u-2").instance().build());
        Rollcall caller = connect();
        caller.service("user-service").awaitInstances(2, AWAIT_TIMEOUT);
        OkHttpClient http = caller.httpClient();
        assertThat(callMany(http, 20)).containsExactlyInAnyOrder("u-1", "u-2");

        registry.stop();
        victim.close();

        assertThat(callMany(http, 100)).containsExactly("u-2");
        registry.restart();
    }

    @Test
    void losesNoInstanceOrCallWhenRegistryRestartsEmpty() throws Exception {
        MockRegistry fastRegistry = startRegistry(MockRegistry.builder()
                .refreshCallers(false)
                .heartbeat(Duration.ofSeconds(1))
                .ttl(Duration.ofMinutes(1)));
        Rollcall provider = closeAfterTest(LongTimeouts.connect(fastRegistry.uri()));
        for (int i = 1; i <= 4; i++) {
            provider.register(startInstance("u-" + i).instance().build());
        }
        Rollcall caller = closeAfterTest(LongTimeouts.connect(fastRegistry.uri()));
        DiscoveredService service = caller.service("user-service");
        service.awaitInstances(4, AWAIT_TIMEOUT);
        AtomicInteger calls = new AtomicInteger();
        AtomicInteger failures = new AtomicInteger();
        Thread load = startLoad(caller.httpClient(), calls, failures);

        fastRegistry.restartEmpty();

        await().until(() -> fastRegistry.instances("user-service").size() == 4);
        await().until(() -> service.retained().isEmpty());
        assertThat(service.instances()).hasSize(4);
        load.interrupt();
        load.join();
        assertThat(failures).hasValue(0);
        assertThat(calls).hasPositiveValue();
    }

    @Test
    void lookupFailsWithoutRegistryAndSucceedsLater() {
        registry.stop();
        DiscoveredService service = connect().service("user-service");
        assertThatThrownBy(service::choose)
                .isInstanceOf(RegistryException.class)
                .hasMessageContaining("The instances of user-service are not known yet")
                .message()
                .containsOnlyOnce("Next: ");

        registry.restart();
        connect().register(instance("u-1"));

        assertThat(service.awaitInstances(1, AWAIT_TIMEOUT).instances()).hasSize(1);
        assertThat(service.choose().id()).isEqualTo("u-1");
    }

    @Test
    void acceptsEndpointsAsOneStringOrVarargs() {
        try (MockRegistry stoppedRegistry =
                MockRegistry.builder().refreshCallers(false).start()) {
            String deadUrl = stoppedRegistry.uri().toString();
            stoppedRegistry.stop();

            RollcallBuilder builder = LongTimeouts.builder();
            Rollcall commaSeparatedClient =
                    closeAfterTest(builder.registry(deadUrl + ", " + url).build());
            Rollcall varargsClient =
                    closeAfterTest(builder.registry(deadUrl, url).build());

            assertThat(commaSeparatedClient.services()).isEmpty();
            assertThat(varargsClient.services()).isEmpty();
        }
    }

    @Test
    void rejectsUnknownSchemeAndListsKnownSchemes() {
        assertThatThrownBy(() -> Rollcall.connect("gopher://user:secret@localhost"))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContainingAll("gopher", "[file, http, https, static]")
                .hasMessageNotContaining("secret");
        assertThatThrownBy(() -> Rollcall.connect("etcds://localhost"))
                .hasMessageContaining("Next: add io.rollcall:rollcall-backend-etcd to the class path.");
        assertThatThrownBy(() -> Rollcall.builder().build()).hasMessageContaining("registry: none");
        assertThatThrownBy(() -> Rollcall.connect("registry-1?token=secret"))
                .hasMessage("registry: \"registry-1?…\" (expected: a URL, such as http://localhost:8848)");
        assertThatThrownBy(() -> Rollcall.connect("http:// shop:sec?ret@registry-1"))
                .hasMessage("registry: \"…\" (expected: a URL, such as http://localhost:8848, with %20 for a space)");
        assertThatThrownBy(() -> Rollcall.connect("http:// shop:secret@registry-1?token=secret"))
                .hasMessage(
                        "registry: \"…@registry-1?…\" (expected: a URL, such as http://localhost:8848, with %20 for a space)");
    }

    /** An illegal header name would make every call fail. */
    @Test
    void rejectsIllegalHeaderNames() {
        assertThatThrownBy(() -> Rollcall.builder().deadlineHeaders("x-deadline", "x deadline"))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageStartingWith("deadlineHeaders: \"x deadline\" (expected: a header name");
    }

    @Test
    void rejectsIllegalServiceNames() {
        Rollcall rollcall = connect();

        assertThatThrownBy(() -> rollcall.service("a/b"))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("a/b");
    }

    /** Fault: {@code close()} leaks threads and sockets (eureka#872). */
    @Test
    void closeStopsEveryThread() {
        StartedThreads threads = new StartedThreads();
        threads.runTracked(() -> registerCallAndClose(threads));

        await().untilAsserted(
                        () -> assertThat(threads.namesStartingWith("rollcall-")).isEmpty());
        assertThat(registry.instances()).isEmpty();
    }

    private void registerCallAndClose(StartedThreads threads) {
        HttpInstance server = startInstance("u-1");
        Rollcall rollcall = LongTimeouts.connect(registry.uri());
        rollcall.register(server.instance().build()).awaitUp(AWAIT_TIMEOUT);
        rollcall.service("user-service").awaitInstances(1, AWAIT_TIMEOUT);
        rollcall.httpClient()
                .newCall(new Request.Builder().url("http://user-service/").build())
                .enqueue(new NoOpCallback());
        assertThat(threads.namesStartingWith("rollcall-")).isNotEmpty();

        rollcall.close();

        assertThatThrownBy(() -> rollcall.service("another")).isInstanceOf(IllegalStateException.class);
    }

    private HttpInstance startInstance(String id) {
        return closeAfterTest(HttpInstance.start("user-service", id));
    }

    private static ServiceInstance instance(String id) {
        return ServiceInstance.named("user-service")
                .id(id)
                .host("127.0.0.1")
                .port(1)
                .build();
    }

    private Rollcall connect() {
        return closeAfterTest(LongTimeouts.builder(registry.uri())
                .discoveryTtl(Duration.ofMinutes(5)) // Changes are pushed.
                .drainDelay(Duration.ZERO)
                .build());
    }

    private MockRegistry startRegistry(MockRegistryBuilder builder) {
        return closeAfterTest(builder.start());
    }

    private <T extends AutoCloseable> T closeAfterTest(T closeable) {
        closeables.add(closeable);
        return closeable;
    }

    private static Set<String> callMany(OkHttpClient http, int calls) throws IOException {
        Set<String> ids = new TreeSet<>();
        for (int i = 0; i < calls; i++) {
            ids.add(call(http));
        }
        return ids;
    }

    private static Thread startLoad(OkHttpClient http, AtomicInteger calls, AtomicInteger failures) {
        Thread load = new Thread(() -> {
            while (!Thread.interrupted()) {
                try {
                    call(http);
                } catch (IOException e) {
                    if (!Thread.currentThread().isInterrupted()) {
                        failures.incrementAndGet();
                    }
                    continue;
                }
                calls.incrementAndGet();
            }
        });
        load.start();
        return load;
    }

    private static String call(OkHttpClient http) throws IOException {
        Request request =
                new Request.Builder().url("http://user-service/users/42").build();
        try (Response response = http.newCall(request).execute()) {
            return response.body().string();
        }
    }

    private static final class NoOpCallback implements Callback {
        @Override
        public void onFailure(Call call, IOException e) {}

        @Override
        public void onResponse(Call call, Response response) {
            response.close();
        }
    }
}
