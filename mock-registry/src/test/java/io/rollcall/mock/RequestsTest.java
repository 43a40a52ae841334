package io.rollcall.mock;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rollcall.mock.internal.http.Api;
import io.rollcall.mock.internal.http.EventStream;
import io.rollcall.mock.request.Operation;
import io.rollcall.mock.request.RecordedRequest;
import io.rollcall.mock.request.RequestPattern;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RequestsTest {
    @AutoClose
    private final MockRegistry registry = MockRegistry.builder().journalSize(5).start();

    private final Api api = Api.of(registry);

    @Test
    void eachRequestIsRecordedWithItsResponse() {
        api.register("{'serviceName':'orders','ip':'10.0.0.1','port':1,'instanceId':'o-1'}");
        api.heartbeat("orders", "o-2", "");
        api.get("/services");

        List<RecordedRequest> requests = registry.requests();

        assertThat(requests)
                .extracting(recorded -> recorded.request().operation())
                .containsExactly(Operation.REGISTER, Operation.HEARTBEAT, Operation.SERVICES);
        assertThat(requests).extracting(RecordedRequest::status).containsExactly(201, 404, 200);
        assertThat(requests.get(0).request().services()).containsExactly("orders");
        assertThat(requests.get(0).request().instanceIds()).containsExactly("o-1");
        assertThat(requests.get(0).request().client()).isEqualTo("127.0.0.1");
        assertThat(requests.get(0).duration()).isPositive();
        assertThat(requests.get(0).fault()).isEmpty();
    }

    @Test
    void recordsRejectedRequestWithoutService() {
        api.register("{'serviceName':'orders','port':1}");

        RecordedRequest rejectedRequest = registry.requests().get(0);
        assertThat(rejectedRequest.status()).isEqualTo(400);
        assertThat(rejectedRequest.request().services()).isEmpty();
    }

    @Test
    void recordsInjectedFault() {
        registry.faults().on(Operation.SERVICES).respond(503).once();
        registry.faults().on(Operation.LEASES).reset().untilCleared();
        api.get("/services");
        HttpRequest request = HttpRequest.newBuilder(URI.create(registry.uri() + "/services/leases?service=orders"))
                .build();
        HttpClient.newHttpClient().sendAsync(request, BodyHandlers.ofString());

        RequestPattern leases = RequestPattern.of(Operation.LEASES);
        await().untilAsserted(() -> {
            assertThat(registry.requests(leases)).isNotEmpty();
            RecordedRequest servicesRequest = registry.requests().get(0);
            RecordedRequest leasesRequest = registry.requests(leases).get(0);
            assertThat(servicesRequest.fault()).isEqualTo("services: respond 503");
            assertThat(servicesRequest.status()).isEqualTo(503);
            assertThat(leasesRequest.fault()).isEqualTo("leases: reset");
            assertThat(leasesRequest.status()).isZero();
        });
    }

    @Test
    void recordsStreamWhileOpen() throws IOException {
        try (EventStream stream = EventStream.open(registry.uri(), "service=orders&service=users")) {
            stream.next();

            RecordedRequest recorded =
                    registry.requests(RequestPattern.watch("users")).get(0);
            assertThat(recorded.status()).isEqualTo(200);
            assertThat(recorded.request().services()).containsExactly("orders", "users");
        }
    }

    @Test
    void pagesAndProbesAreNotRecorded() {
        api.get("/healthz");
        api.get("/");
        api.get("/nowhere");

        assertThat(registry.requests()).isEmpty();
    }

    @Test
    void keepsOnlyNewestRequests() {
        for (int i = 0; i < 7; i++) {
            api.get("/services/s" + i + "/instances");
        }

        assertThat(registry.requests())
                .extracting(recorded -> recorded.request().services().get(0))
                .containsExactly("s2", "s3", "s4", "s5", "s6");
        assertThat(registry.requests(RequestPattern.query("s3"))).hasSize(1);
        assertThat(registry.requests(RequestPattern.query("s1"))).isEmpty();
    }

    @Test
    void recordsNothingIfJournalIsDisabled() {
        try (MockRegistry noJournalRegistry =
                MockRegistry.builder().journalSize(0).start()) {
            Api.of(noJournalRegistry).get("/services");

            assertThat(noJournalRegistry.requests()).isEmpty();
        }
    }

    @Test
    void expiresLeaseWhenClockIsAdvanced() {
        try (MockRegistry longTtlRegistry =
                MockRegistry.builder().ttl(Duration.ofMinutes(10)).start()) {
            Api.of(longTtlRegistry).register("{'serviceName':'orders','ip':'10.0.0.1','port':1}");
            longTtlRegistry.clock().advance(Duration.ofMinutes(9));
            assertThat(longTtlRegistry.instances("orders")).hasSize(1);

            longTtlRegistry.clock().advance(Duration.ofMinutes(2));

            assertThat(longTtlRegistry.instances("orders")).isEmpty();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"{'serviceName':'orders','ip':'10.0.0.1','port':1}", "{}"})
    void recordsStatusBeforeClientHasResponse(String body) {
        for (int i = 0; i < 100; i++) {
            registry.reset();

            int status = api.register(body).status();

            assertThat(registry.requests()).extracting(RecordedRequest::status).containsExactly(status);
        }
    }
}
