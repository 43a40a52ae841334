package io.rollcall.internal.okhttp.attempt;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rollcall.http.ServiceCallException;
import io.rollcall.internal.okhttp.BalancedClients;
import io.rollcall.internal.okhttp.CallRuntime;
import io.rollcall.loadbalancer.LoadBalancer;
import io.rollcall.loadbalancer.NoInstanceException;
import io.rollcall.loadbalancer.policy.ServicePolicy;
import io.rollcall.loadbalancer.strategy.Strategies;
import io.rollcall.model.RequestContext;
import io.rollcall.model.ServiceInstance;
import io.rollcall.random.Randomness;
import io.rollcall.testing.HttpInstance;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import okhttp3.MediaType;
import okhttp3.OkHttpClient;
import okhttp3.Request;
import okhttp3.RequestBody;
import okhttp3.Response;
import okio.BufferedSink;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class OkHttpRetryLoopTest {
    private final LoadBalancer balancer = LoadBalancer.builder("user-service")
            .randomness(Randomness.seeded(1))
            .policy(ServicePolicy.builder().strategy(Strategies.roundRobin()).build())
            .probe(instance -> CompletableFuture.completedFuture(false))
            .build();
    private final BalancedClients clients = new BalancedClients(
            service -> balancer, CallRuntime.names("a.b"), CallRuntime.real(), CallRuntime.config());
    private final List<HttpInstance> servers = new ArrayList<>();

    @AfterEach
    void tearDown() {
        servers.forEach(HttpInstance::close);
        clients.close();
    }

    @Test
    void callsGoToAllInstancesUnderTheServicesName() throws IOException {
        setInstances(start("u-1"), start("u-2"));

        assertThat(Set.of(get("/"), get("/"))).containsExactlyInAnyOrder("u-1", "u-2");
        assertThat(servers)
                .flatExtracting(HttpInstance::requests)
                .extracting(exchange -> exchange.getRequestHeaders().getFirst("Host"))
                .containsOnly("user-service");
    }

    @Test
    void tagsResponseWithInstance() throws IOException {
        HttpInstance onlyInstance = start("u-1");
        setInstances(onlyInstance);

        try (Response response = call(new Request.Builder().url("http://user-service/x"))) {
            assertThat(response.request().tag(ServiceInstance.class))
                    .isEqualTo(onlyInstance.instance().build());
            assertThat(response.request().url()).hasToString("http://user-service/x");
        }
    }

    /** Fault: A refused connection fails the call, although other instances are healthy (spring-cloud-gateway#3862). */
    @ParameterizedTest
    @ValueSource(strings = {"GET", "POST", "PUT"})
    void retriesRefusedConnectionOnOtherInstance(String method) throws IOException {
        HttpInstance liveInstance = start("u-1");
        setInstances(deadInstance("u-0"), liveInstance.instance().build());
        RequestBody body = method.equals("GET") ? null : RequestBody.create("order", MediaType.get("text/plain"));

        for (int i = 0; i < 4; i++) {
            try (Response response =
                    call(new Request.Builder().url("http://user-service/").method(method, body))) {
                assertThat(response.body().string()).isEqualTo("u-1");
            }
        }
        assertThat(liveInstance.requests()).hasSize(4);
    }

    @Test
    void retriesGetOnPooledConnectionToKilledInstance() throws IOException {
        HttpInstance victim = start("u-1");
        setInstances(victim, start("u-2"));
        Set<String> initialIds = new HashSet<>(Set.of(get("/"), get("/")));

        victim.close();

        assertThat(initialIds).contains("u-1");
        assertThat(Stream.generate(() -> getUnchecked("/")).limit(4)).containsOnly("u-2");
    }

    @Test
    void doesNotRetryPostAfterLostConnection() {
        HttpInstance brokenInstance = start("u-1", HttpInstance::dropConnection);
        setInstances(brokenInstance, start("u-2", HttpInstance::dropConnection));

        assertThatThrownBy(() -> post(RequestBody.create("order", null)))
                .isInstanceOfSatisfying(
                        ServiceCallException.class,
                        e -> assertThat(e.mayHaveBeenProcessed()).isTrue());
        assertThat(servers).flatExtracting(HttpInstance::requests).hasSize(1);
    }

    @Test
    void retriesGetAfterLostConnection() {
        HttpInstance brokenInstance = start("u-1", HttpInstance::dropConnection);
        setInstances(brokenInstance, start("u-2"));

        assertThat(Stream.generate(() -> getUnchecked("/")).limit(4)).containsOnly("u-2");
        assertThat(brokenInstance.requests()).isNotEmpty();
    }

    @Test
    void retriesEndWithTheBudget() throws IOException {
        balancer.setPolicy(ServicePolicy.builder()
                .retry(r -> r.attempts(2).budget(0).minPerSecond(0))
                .build());
        setInstances(start("u-1", HttpInstance::dropConnection), start("u-2", HttpInstance::dropConnection));

        assertThatThrownBy(() -> get("/")).hasMessageContaining("the retry budget of the service is exhausted");
        assertThat(balancer.explain(RequestContext.empty()).candidates())
                .allSatisfy(c -> assertThat(c.stats()).contains("0 in flight"));
    }

    @Test
    void oneShotBodyIsNeverSentTwice() {
        HttpInstance brokenInstance = start("u-1", HttpInstance::dropConnection);
        setInstances(brokenInstance, start("u-2", HttpInstance::dropConnection));

        assertThatThrownBy(() ->
                        call(new Request.Builder().url("http://user-service/").put(new OneShotBody())))
                .isInstanceOf(IOException.class);

        assertThat(servers).flatExtracting(HttpInstance::requests).hasSize(1);
    }

    @Test
    void errorListsInstancesAfterThreeAttempts() throws IOException {
        setInstances(deadInstance("u-1"), deadInstance("u-2"), deadInstance("u-3"), deadInstance("u-4"));
        assertThatThrownBy(() -> get("/")).hasMessageContaining("there is no other instance.");

        assertThatThrownBy(() -> get("/"))
                .isInstanceOf(ServiceCallException.class)
                .hasMessageMatching(
                        "GET http://user-service/... got no response from user-service: the limit of attempts \\(3\\) is"
                                + " reached. Tried (u-\\d \\S+: [^;]+[;.] ?){3}")
                .satisfies(e -> assertThat(e.getSuppressed()).hasSize(2));
    }

    @Test
    void explainsFailureIfThereIsNoInstance() {
        setInstances(new ServiceInstance[0]);

        assertThatThrownBy(() -> get("/"))
                .isInstanceOf(ServiceCallException.class)
                .hasCauseInstanceOf(NoInstanceException.class)
                .hasMessageContaining("no instance of user-service may take this request");
    }

    @Test
    void neverSendsHttpsRequestInCleartext() {
        HttpInstance cleartextInstance = start("u-1");
        setInstances(cleartextInstance);

        assertThatThrownBy(() -> call(new Request.Builder().url("https://user-service/")))
                .isInstanceOf(ServiceCallException.class)
                .hasMessageContaining("no eligible instance is registered as secure");
        assertThat(cleartextInstance.requests()).isEmpty();
    }

    @Test
    void callsInFlightAreCountedUntilTheResponseBegins() throws IOException {
        setInstances(
                start(
                        "u-1",
                        exchange -> HttpInstance.sendResponse(
                                exchange,
                                200,
                                balancer.explain(RequestContext.empty())
                                        .candidates()
                                        .toString())),
                start("u-2"));

        assertThat(get("/") + get("/")).contains("1 in flight");
        assertThat(balancer.explain(RequestContext.empty()).candidates())
                .allSatisfy(c -> assertThat(c.stats()).doesNotContain("1 in flight"));
    }

    @Test
    void callsOtherHostsDirectly() throws IOException {
        HttpInstance otherHost = start("outside");
        setInstances(new ServiceInstance[0]);
        String url = "http://127.0.0.1:" + otherHost.instance().build().port() + "/";

        try (Response response = call(new Request.Builder().url(url))) {
            assertThat(response.body().string()).isEqualTo("outside");
        }
    }

    @Test
    void keepsSettingsOfCustomClient() throws IOException {
        setInstances(start("u-1"));
        OkHttpClient base = new OkHttpClient.Builder()
                .addInterceptor(chain -> chain.proceed(
                        chain.request().newBuilder().header("x-own", "kept").build()))
                .build();

        OkHttpClient client = clients.newBalancedClient(clients.newBalancedClient(base));
        client.newCall(new Request.Builder().url("http://user-service/").build())
                .execute()
                .close();

        assertThat(servers.get(0).requests())
                .singleElement()
                .satisfies(
                        e -> assertThat(e.getRequestHeaders().getFirst("x-own")).isEqualTo("kept"));
    }

    private HttpInstance start(String id) {
        return closeAfterTest(HttpInstance.start("user-service", id));
    }

    private HttpInstance start(String id, com.sun.net.httpserver.HttpHandler handler) {
        return closeAfterTest(HttpInstance.start("user-service", id, handler));
    }

    private HttpInstance closeAfterTest(HttpInstance instance) {
        servers.add(instance);
        return instance;
    }

    private void setInstances(HttpInstance... instances) {
        setInstances(Stream.of(instances).map(i -> i.instance().build()).toArray(ServiceInstance[]::new));
    }

    private void setInstances(ServiceInstance... instances) {
        balancer.update(List.of(instances));
    }

    private ServiceInstance deadInstance(String id) {
        HttpInstance stoppedInstance = start(id);
        stoppedInstance.close();
        return stoppedInstance.instance().build();
    }

    private String get(String path) throws IOException {
        try (Response response = call(new Request.Builder().url("http://user-service" + path))) {
            return response.body().string();
        }
    }

    private String getUnchecked(String path) {
        try {
            return get(path);
        } catch (IOException e) {
            throw new AssertionError("The call failed.", e);
        }
    }

    private void post(RequestBody body) throws IOException {
        call(new Request.Builder().url("http://user-service/").post(body)).close();
    }

    private Response call(Request.Builder request) throws IOException {
        return clients.builtInClient().newCall(request.build()).execute();
    }

    /** A request body that can be written only once. */
    private static final class OneShotBody extends RequestBody {
        @Override
        public MediaType contentType() {
            return MediaType.get("text/plain");
        }

        @Override
        public boolean isOneShot() {
            return true;
        }

        @Override
        public void writeTo(BufferedSink sink) throws IOException {
            sink.writeUtf8("once");
        }
    }
}
