package io.rollcall.metrics;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.rollcall.Rollcall;
import io.rollcall.loadbalancer.policy.Locality;
import io.rollcall.mock.MockRegistry;
import io.rollcall.mock.instance.RegistrationRequest;
import io.rollcall.model.ServiceInstance;
import io.rollcall.testing.HttpInstance;
import io.rollcall.testing.LongTimeouts;
import java.io.IOException;
import java.time.Duration;
import okhttp3.Request;
import okhttp3.RequestBody;
import okhttp3.Response;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests the cross-zone byte counters of the built-in client, over real sockets. */
class TransferredBytesTest {
    private final SimpleMeterRegistry meters = new SimpleMeterRegistry();
    private final MockRegistry registry =
            MockRegistry.builder().ttl(Duration.ofHours(1)).start();
    private final HttpInstance user =
            HttpInstance.start("users", "u-1", exchange -> HttpInstance.sendResponse(exchange, 200, "thirteen char"));
    private final Rollcall rollcall = LongTimeouts.builder(registry.uri())
            .defaultPolicy(policy -> policy.locality(Locality.auto("eu-1a")))
            .listener(RollcallMetrics.of(meters))
            .build();

    @AfterEach
    void stop() {
        rollcall.close();
        user.close();
        registry.close();
    }

    @Test
    void countsRequestAndResponseBytesForBothZones() throws IOException {
        register("eu-1b");

        post("four");
        post("four");

        assertThat(meters.get("rollcall.loadbalancer.bytes")
                        .tags("service", "users", "caller.zone", "eu-1a", "zone", "eu-1b")
                        .counter()
                        .count())
                .isEqualTo(2 * (4 + 13));
    }

    private void register(String zone) {
        ServiceInstance instance = user.instance().build();
        registry.register(RegistrationRequest.of("users", instance.host(), instance.port())
                .id(instance.id())
                .metadata("zone", zone)
                .build());
    }

    private void post(String body) throws IOException {
        Request request = new Request.Builder()
                .url("http://users/")
                .post(RequestBody.create(body.getBytes(US_ASCII)))
                .build();
        try (Response response = rollcall.httpClient().newCall(request).execute()) {
            response.body().bytes();
        }
    }
}
