package io.rollcall;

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
import io.rollcall.model.ServiceSnapshot.Source;
import io.rollcall.registration.Registration;
import io.rollcall.registry.RegistryException;
import io.rollcall.testing.HttpInstance;
import io.rollcall.testing.Patient;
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
    private static final Duration SOON = Duration.ofSeconds(60);

    private final MockRegistry registry =
            MockRegistry.builder().refreshCallers(false).start();
    private final String url = registry.uri().toString();
    private final List<AutoCloseable> open = new ArrayList<>(List.of(registry));

    @AfterEach
    void end() throws Exception {
        for (int i = open.size() - 1; i >= 0; i--) {
            open.get(i).close();
        }
    }

    @Test
    void callsInstanceRegisteredByAnotherProcess() throws IOException {
        HttpInstance server = serve("u-1");
        connected().register(server.instance().version("1.4.0").build()).awaitUp(SOON);

        Rollcall caller = connected();

        assertThat(caller.service("user-service").choose().id()).isEqualTo("u-1");
        assertThat(caller.services()).containsExactly("user-service");
        assertThat(call(caller.httpClient())).isEqualTo("u-1");
    }

    @Test
    void resolvesServiceFromUrlForThirdPartyClients() {
        Rollcall caller = connected();

        assertThat(caller.serviceOf(URI.create("https://user-service/users/42")))
                .contains(caller.service("user-service"));
        assertThat(caller.serviceOf(URI.create("http://user-service:8080/"))).isEmpty();
        assertThat(caller.serviceOf(URI.create("http://example.com/"))).isEmpty();
        assertThat(caller.serviceOf(URI.create("lb://user-service/"))).isEmpty();
    }

    /** Callers normally retain instances that expire together for 30 s. */
    @Test
    void callersDropInstancesThatTestExpires() {
        try (MockRegistry silent = MockRegistry.builder().refreshCallers(false).start();
                Rollcall caller = Patient.to(silent.uri()).build()) {
            for (int i = 0; i < 5; i++) {
                silent.register(RegistrationRequest.of("users", "10.0.0." + i, 8080)
                        .id("u-" + i)
                        .build());
            }
            caller.service("users").awaitInstances(5, Duration.ofSeconds(60));

            silent.expire("users", "u-0");
            silent.expire("users", "u-1");
            silent.clock().advance(Duration.ofSeconds(31));

            await().atMost(Duration.ofSeconds(20))
                    .until(() -> caller.service("users").instances().isEmpty());
        }
    }

    @Test
    @Tag("F78")
    void firstCallWaitsForSlowLookup() {
        connected().register(instance("u-1")).awaitUp(SOON);
        Duration slow = Duration.ofMillis(2_100);
        registry.faults().on(Operation.INSTANCES, Operation.EVENTS).delay(slow).untilCleared();

        Rollcall caller =
                opened(Rollcall.builder().registry(url).registryTimeout(SOON).build());

        assertThat(caller.service("user-service").choose().id()).isEqualTo("u-1");
    }

    @Test
    void changesArePushed() {
        DiscoveredService service = connected().service("user-service");
        List<String> changes = new CopyOnWriteArrayList<>();
        service.onChange(change -> changes.add("+" + change.added().size() + " -"
                + change.removed().size() + " ~" + change.changed().size()));
        assertThatThrownBy(service::choose).isInstanceOf(NoInstanceException.class);

        Registration registration = connected().register(instance("u-1"));
        service.awaitInstances(1, SOON);
        registration.setStatus(InstanceStatus.DRAINING);
        await().atMost(SOON).until(() -> changes.size() == 2);
        assertThat(service.snapshot().source()).isEqualTo(Source.PUSH);
        registration.close();

        await().atMost(SOON)
                .untilAsserted(() -> assertThat(changes).containsExactly("+1 -0 ~0", "+0 -0 ~1", "+0 -1 ~0"));
        assertThat(service.instances()).isEmpty();
    }

    @Test
    @Tag("F11")
    void hangingListenersDelayNoHeartbeat() {
        MockRegistry quick = started(MockRegistry.builder()
                .refreshCallers(false)
                .heartbeat(Duration.ofMillis(300))
                .ttl(Duration.ofSeconds(1))
                .sweepInterval(Duration.ofMillis(100)));
        Rollcall rollcall = opened(Rollcall.connect(quick.uri()));
        CountDownLatch end = new CountDownLatch(1);
        CountDownLatch hanging = new CountDownLatch(2);
        for (String service : List.of("a", "b", "c", "d", "e")) {
            rollcall.service(service).onChange(change -> {
                hanging.countDown();
                await().atMost(SOON).until(() -> end.getCount() == 0);
            });
            quick.register(io.rollcall.mock.instance.RegistrationRequest.of(service, "127.0.0.1", 1)
                    .build());
        }
        await().atMost(SOON).until(() -> hanging.getCount() == 0);

        rollcall.register(instance("u-1")).awaitUp(SOON);

        await().during(Duration.ofMillis(2_500))
                .atMost(SOON)
                .until(() -> quick.instances("user-service").size() == 1);
        end.countDown();
    }

    @Test
    @Tag("F26")
    @Tag("F32")
    void noCallFailsWhileInstancesAndTheRegistryDie() throws IOException {
        HttpInstance killed = serve("u-1");
        Rollcall provider = connected();
        provider.register(killed.instance().build());
        provider.register(serve("u-2").instance().build());
        Rollcall caller = connected();
        caller.service("user-service").awaitInstances(2, SOON);
        OkHttpClient http = caller.httpClient();
        assertThat(callMany(http, 20)).containsExactlyInAnyOrder("u-1", "u-2");

        registry.stop();
        killed.close();

        assertThat(callMany(http, 100)).containsExactly("u-2");
        registry.restart();
    }

    @Test
    @Tag("F08")
    @Tag("F12")
    void losesNoInstanceOrCallWhenRegistryRestartsEmpty() throws Exception {
        MockRegistry quick = started(MockRegistry.builder()
                .refreshCallers(false)
                .heartbeat(Duration.ofSeconds(1))
                .ttl(Duration.ofMinutes(1)));
        Rollcall provider = opened(Rollcall.connect(quick.uri()));
        for (int i = 1; i <= 4; i++) {
            provider.register(serve("u-" + i).instance().build());
        }
        Rollcall caller = opened(Rollcall.connect(quick.uri()));
        DiscoveredService service = caller.service("user-service");
        service.awaitInstances(4, SOON);
        AtomicInteger calls = new AtomicInteger();
        AtomicInteger failed = new AtomicInteger();
        Thread load = load(caller.httpClient(), calls, failed);

        quick.restartEmpty();

        await().atMost(SOON).until(() -> quick.instances("user-service").size() == 4);
        await().atMost(SOON).until(() -> service.retained().isEmpty());
        assertThat(service.instances()).hasSize(4);
        load.interrupt();
        load.join();
        assertThat(failed).hasValue(0);
        assertThat(calls).hasPositiveValue();
    }

    @Test
    void lookupFailsWithoutRegistryAndSucceedsLater() {
        registry.stop();
        DiscoveredService service = connected().service("user-service");
        assertThatThrownBy(service::choose)
                .isInstanceOf(RegistryException.class)
                .hasMessageContaining("The instances of user-service are not known yet")
                .message()
                .containsOnlyOnce("Next: ");

        registry.restart();
        connected().register(instance("u-1"));

        assertThat(service.awaitInstances(1, SOON).instances()).hasSize(1);
        assertThat(service.choose().id()).isEqualTo("u-1");
    }

    @Test
    void severalEndpointsAreGivenInOneStringOrAsArguments() {
        try (MockRegistry gone = MockRegistry.builder().refreshCallers(false).start()) {
            String dead = gone.uri().toString();
            gone.stop();

            RollcallBuilder patient = Rollcall.builder().registryTimeout(SOON);
            Rollcall one = opened(patient.registry(dead + ", " + url).build());
            Rollcall many = opened(patient.registry(dead, url).build());

            assertThat(one.services()).isEmpty();
            assertThat(many.services()).isEmpty();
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
                .hasMessage("registry: \"…\" (expected: a URL, such as http://localhost:8848)");
        assertThatThrownBy(() -> Rollcall.connect("http:// shop:secret@registry-1?token=secret"))
                .hasMessage("registry: \"…@registry-1?…\" (expected: a URL, such as http://localhost:8848)");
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
        Rollcall rollcall = connected();

        assertThatThrownBy(() -> rollcall.service("a/b"))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("a/b");
    }

    @Test
    @Tag("F24")
    void closeStopsEveryThread() {
        StartedThreads threads = new StartedThreads();
        threads.by(() -> registerCallAndClose(threads));

        await().atMost(SOON)
                .untilAsserted(() -> assertThat(threads.named("rollcall-")).isEmpty());
        assertThat(registry.instances()).isEmpty();
    }

    private void registerCallAndClose(StartedThreads threads) {
        HttpInstance server = serve("u-1");
        Rollcall rollcall = Rollcall.connect(registry.uri());
        rollcall.register(server.instance().build()).awaitUp(SOON);
        rollcall.service("user-service").awaitInstances(1, SOON);
        rollcall.httpClient()
                .newCall(new Request.Builder().url("http://user-service/").build())
                .enqueue(new Ignoring());
        assertThat(threads.named("rollcall-")).isNotEmpty();

        rollcall.close();

        assertThatThrownBy(() -> rollcall.service("another")).isInstanceOf(IllegalStateException.class);
    }

    private HttpInstance serve(String id) {
        return opened(HttpInstance.start("user-service", id));
    }

    private static ServiceInstance instance(String id) {
        return ServiceInstance.named("user-service")
                .id(id)
                .host("127.0.0.1")
                .port(1)
                .build();
    }

    private Rollcall connected() {
        return opened(Patient.to(registry.uri())
                .discoveryTtl(Duration.ofMinutes(5)) // Changes are pushed.
                .drainDelay(Duration.ZERO)
                .build());
    }

    private MockRegistry started(MockRegistryBuilder builder) {
        return opened(builder.start());
    }

    private <T extends AutoCloseable> T opened(T closeable) {
        open.add(closeable);
        return closeable;
    }

    private static Set<String> callMany(OkHttpClient http, int calls) throws IOException {
        Set<String> ids = new TreeSet<>();
        for (int i = 0; i < calls; i++) {
            ids.add(call(http));
        }
        return ids;
    }

    private static Thread load(OkHttpClient http, AtomicInteger calls, AtomicInteger failed) {
        Thread load = new Thread(() -> {
            while (!Thread.interrupted()) {
                try {
                    call(http);
                } catch (IOException e) {
                    if (!Thread.currentThread().isInterrupted()) {
                        failed.incrementAndGet();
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

    private static final class Ignoring implements Callback {
        @Override
        public void onFailure(Call call, IOException e) {}

        @Override
        public void onResponse(Call call, Response response) {
            response.close();
        }
    }
}
