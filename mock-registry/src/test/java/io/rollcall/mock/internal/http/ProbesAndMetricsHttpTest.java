package io.rollcall.mock.internal.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rollcall.mock.MockRegistry;
import io.rollcall.mock.clock.VirtualClock;
import java.time.Duration;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

class ProbesAndMetricsHttpTest {
    private final VirtualClock clock = VirtualClock.create();

    @AutoClose
    private final MockRegistry registry = MockRegistry.builder()
            .clock(clock)
            .selfPreservation(Duration.ZERO)
            .stopTimeout(Duration.ofMinutes(1))
            .start();

    private final Api api = Api.of(registry);

    @Test
    void respondsToProbes() {
        assertThat(api.get("/healthz").status()).isEqualTo(200);
        assertThat(api.get("/readyz").body()).isEqualTo("{\"status\":\"UP\"}");
    }

    @Test
    void isNotReadyWhileStopping() throws Exception {
        try (RawConnection connection = RawConnection.to(registry.port())) {
            connection.send("POST /services/register HTTP/1.1\r\nHost: localhost\r\nContent-Type: application/json\r\n"
                    + "Expect: 100-continue\r\nContent-Length: 99\r\n\r\n");
            assertThat(connection.readLine()).as("the request is being handled").isEqualTo("HTTP/1.1 100 Continue");
            Thread stopThread = new Thread(registry::stop);
            stopThread.start();

            await().pollInterval(Duration.ofMillis(5)).until(() -> {
                Api.Response response = api.get("/readyz");
                return response.status() == 503 && response.problem("type").endsWith(":stopping");
            });
            connection.close(); // The shutdown was waiting for this request.
            stopThread.join();
        }
    }

    @Test
    void countsEventsInMetrics() {
        api.register("{'serviceName':'orders','ip':'10.0.0.1','port':1,'instanceId':'o-1'}");
        api.register("{'serviceName':'orders','ip':'10.0.0.1','port':1,'instanceId':'o-2'}");
        api.register("{'serviceName':'users','ip':'10.0.0.1','port':1,'instanceId':'u-1'}");
        api.register("{}");
        clock.advance(Duration.ofSeconds(20));
        api.heartbeat("orders", "o-1", "{}");
        api.heartbeat("orders", "nobody", "{}");
        api.get("/no/such/path");
        clock.advance(Duration.ofSeconds(11));

        assertThat(api.get("/metrics").body().lines())
                .contains(
                        "rollcall_registry_services 1.0",
                        "rollcall_registry_instances 1.0",
                        "rollcall_registry_subscribers 0.0",
                        "rollcall_registry_expirations_total 2.0",
                        "rollcall_registry_registrations_total 3.0",
                        "rollcall_registry_heartbeats_total{outcome=\"done\"} 1.0",
                        "rollcall_registry_heartbeats_total{outcome=\"unknown\"} 1.0",
                        "rollcall_registry_requests_total{route=\"/services/register\",status=\"201\"} 3.0",
                        "rollcall_registry_requests_total{route=\"/services/register\",status=\"400\"} 1.0",
                        "rollcall_registry_requests_total{route=\"other\",status=\"404\"} 1.0",
                        "rollcall_registry_request_duration_seconds_count{route=\"/services/register\"} 4");
    }

    @Test
    void boundsLabelCardinality() {
        for (int i = 0; i < 50; i++) {
            api.get("/services/service-" + i + "/instances");
            api.get("/path-" + i);
        }
        assertThat(api.get("/metrics").body().lines().filter(line -> line.contains("requests_total{")))
                .hasSizeLessThan(5);
    }
}
