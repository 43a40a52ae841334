package io.rollcall.consul;

import static com.github.tomakehurst.wiremock.client.WireMock.aResponse;
import static com.github.tomakehurst.wiremock.client.WireMock.matching;
import static io.rollcall.consul.TestBackends.POLLING;
import static io.rollcall.testing.process.TestTimeouts.AWAIT_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.github.tomakehurst.wiremock.stubbing.ServeEvent;
import io.rollcall.Rollcall;
import io.rollcall.registry.ServiceView;
import io.rollcall.registry.test.RecordingListener;
import io.rollcall.testing.LongTimeouts;
import io.rollcall.testing.process.ConsulAgent;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests services without a blocking query, whose polls ask a real agent only for the index. */
@Tag("process")
class PolledServicesTest {
    @RegisterExtension
    static final FakeAgent PROXY = new FakeAgent();

    private static ConsulAgent server;
    private static ConsulAgent client;

    private final RecordingListener listener = new RecordingListener();

    @BeforeAll
    static void start() {
        server = ConsulAgent.inMemory();
        client = ConsulAgent.clientOf(server);
    }

    @AfterAll
    static void stop() throws Exception {
        ConsulAgent.closeAll(client, server);
    }

    /** Each service has a node of the same name. In the request, NAME stands for that name. */
    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            added        | register   | 'Address':'10.0.0.1','Service':{'ID':'new','Service':'NAME','Port':81,'Tags':['blue']}
            removed      | deregister | 'ServiceID':'id'
            critical     | register   | 'SkipNodeUpdate':true,'Check':{'Name':'health','ServiceID':'id','Status':'critical'}
            new-metadata | register   | 'Address':'10.0.0.1','Service':{'ID':'id','Service':'NAME','Port':80,'Tags':['blue'],'Meta':{'a':'b'}}
            lost-tag     | register   | 'Address':'10.0.0.1','Service':{'ID':'id','Service':'NAME','Port':80}
            failed-node  | register   | 'SkipNodeUpdate':true,'Check':{'Name':'disk','Status':'critical'}
            moved-node   | register   | 'Address':'10.0.0.2'
            """)
    void deliversChangeThroughEachAgent(String service, String operation, String fields) {
        register(service, "id");
        RecordingListener clientListener = new RecordingListener();
        try (ConsulRegistry serverBackend = TestBackends.of(server.uri("query-tag=blue"), POLLING);
                ConsulRegistry clientBackend =
                        TestBackends.of(client.uri("query-tag=blue&consistency=stale"), POLLING)) {
            serverBackend.watch(Set.of(service), listener);
            clientBackend.watch(Set.of(service), clientListener);
            listener.awaitKeepAlives(2);
            clientListener.awaitKeepAlives(2);
            ServiceView firstView = listener.views().get(0);

            updateCatalog(operation, service, fields);

            listener.awaitView(view -> view.differsFrom(firstView));
            clientListener.awaitView(view -> view.differsFrom(firstView));
        }
    }

    @Test
    void readsListOnlyIfIndexChanges() {
        register("idle", "id");
        try (ConsulRegistry backend = TestBackends.of(startProxy(""), POLLING)) {
            backend.watch(Set.of("idle"), listener);
            listener.awaitKeepAlives(4);
            await().untilAsserted(() -> assertThat(countListsSent()).isEqualTo(1));

            register("idle", "second");

            listener.awaitView(view -> view.instances().size() == 2);
            listener.awaitKeepAlives(listener.keepAlives() + 2);
            await().untilAsserted(() -> assertThat(countListsSent()).isEqualTo(2));
        }
    }

    @Test
    void deliversFirstInstanceOfUnknownService() {
        try (ConsulRegistry backend = TestBackends.of(client.uri(""), POLLING)) {
            backend.watch(Set.of("unknown"), listener);
            listener.awaitKeepAlives(2);

            register("unknown", "id");

            listener.awaitView(view -> !view.instances().isEmpty());
        }
    }

    /** Since 1.11, Consul can mark a list from which ACLs have removed entries. */
    @Test
    void doesNotMistakeEmptyPollForMissingPermission() {
        register("readable", "id");
        try (FilteringAgent proxy = FilteringAgent.inFrontOf(server);
                ConsulRegistry backend = TestBackends.of(proxy.uri("dc=dc1"), POLLING)) {
            backend.watch(Set.of("readable"), listener);
            listener.awaitKeepAlives(4);

            assertThat(listener.failures()).isEmpty();
            assertThat(listener.views()).hasSize(1);
        }
    }

    /** The TTL is longer than the polling interval, so polls that confirmed the list would prevent every fetch. */
    @Test
    void fetchesListOncePerTtlIfPolledIndexIsFrozen() {
        List<String> services = List.of("frozen-1", "frozen-2");
        services.forEach(service -> register(service, "id"));
        try (Rollcall caller = LongTimeouts.builder(startProxy("?queries=1"))
                .discoveryTtl(Duration.ofSeconds(8))
                .build()) {
            services.forEach(service -> caller.service(service).onChange(event -> {}));
            ServeEvent poll = await().until(PolledServicesTest::findPoll, Optional::isPresent)
                    .orElseThrow();
            String service = services.stream()
                    .filter(poll.getRequest().getUrl()::contains)
                    .findFirst()
                    .orElseThrow();
            long index = caller.service(service).snapshot().revision();
            PROXY.server()
                    .stubFor(FakeAgent.listOf(service)
                            .withQueryParam("node-meta", matching(".+"))
                            .willReturn(FakeAgent.list(index, "[]")));

            register(service, "second");

            caller.service(service).awaitInstances(2, AWAIT_TIMEOUT);
        }
    }

    private static URI startProxy(String query) {
        PROXY.stubAll(aResponse()
                .proxiedFrom("http://127.0.0.1:" + server.port())
                .withRemoveRequestHeader("Accept-Encoding"));
        return PROXY.uri(query);
    }

    private static Optional<ServeEvent> findPoll() {
        return PROXY.server().getAllServeEvents().stream()
                .filter(event -> event.getRequest().queryParameter("node-meta").isPresent())
                .findAny();
    }

    private static long countListsSent() {
        return PROXY.server().getAllServeEvents().stream()
                .filter(event -> event.getResponse().getBodyAsString().contains("\"idle\""))
                .count();
    }

    private static void register(String service, String id) {
        updateCatalog(
                "register",
                service,
                "'Address':'10.0.0.1','Service':{'ID':'%s','Service':'NAME','Port':%d,'Tags':['blue']}"
                        .formatted(id, id.equals("id") ? 80 : 81));
    }

    private static void updateCatalog(String operation, String service, String fields) {
        String body = "{'Node':'NAME'," + fields + "}";
        server.put("/v1/catalog/" + operation, body.replace("NAME", service).replace('\'', '"'));
    }
}
