package io.rollcall.mock;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rollcall.mock.clock.VirtualClock;
import io.rollcall.mock.instance.RegisteredInstance;
import io.rollcall.mock.instance.RegisteredStatus;
import io.rollcall.mock.upstream.Upstream;
import io.rollcall.mock.upstream.UpstreamInstance;
import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

class UpstreamTest {
    private final VirtualClock clock = VirtualClock.create();

    @AutoClose
    private final MockRegistry registry = MockRegistry.builder().clock(clock).start();

    private final HttpClient client = HttpClient.newHttpClient();

    @Test
    void instancesAreRegisteredAndServe() throws Exception {
        Upstream users = registry.upstream("users")
                .instances(3)
                .metadata("version", "1.4.0")
                .weight(50)
                .respond(201, "hello from {instance}")
                .start();

        assertThat(registry.instances("users"))
                .hasSize(3)
                .allSatisfy(instance -> assertThat(instance.metadata()).containsEntry("version", "1.4.0"))
                .allSatisfy(instance -> assertThat(instance.metadata()).containsEntry("weight", "50"))
                .extracting(RegisteredInstance::id)
                .containsExactlyInAnyOrderElementsOf(
                        users.instances().stream().map(UpstreamInstance::id).toList());
        for (UpstreamInstance user : users.instances()) {
            HttpResponse<String> response = get(user);
            assertThat(response.statusCode()).isEqualTo(201);
            assertThat(response.body()).isEqualTo("hello from " + user.id());
        }
        assertThat(users.requests()).isEqualTo(3);
        assertThat(users.instance(0).requests()).isEqualTo(1);
    }

    @Test
    void renewsLeasesUntilKilled() {
        Upstream users = registry.upstream("users").instances(2).start();
        clock.advance(Duration.ofMinutes(5));
        assertThat(registry.instances("users")).hasSize(2);

        users.instance(0).kill();

        assertThatThrownBy(() -> get(users.instance(0))).isInstanceOf(IOException.class);
        assertThat(registry.instances("users")).hasSize(2);
        clock.advance(Duration.ofSeconds(31));
        assertThat(registry.instances("users"))
                .extracting(RegisteredInstance::id)
                .containsExactly(users.instance(1).id());
    }

    @Test
    void registersAgainAfterEmptyRestart() {
        registry.upstream("users").instances(2).start();
        registry.restartEmpty();
        assertThat(registry.instances("users")).isEmpty();

        clock.advance(Duration.ofSeconds(10));

        assertThat(registry.instances("users")).hasSize(2);
    }

    @Test
    void deregistersStoppedInstance() {
        Upstream users = registry.upstream("users").instances(2).start();
        users.instance(0).status(RegisteredStatus.DRAINING);
        assertThat(registry.instances("users"))
                .extracting(RegisteredInstance::status)
                .contains(RegisteredStatus.DRAINING);

        users.instance(0).stop();
        assertThat(registry.instances("users")).hasSize(1);
        users.close();
        assertThat(registry.instances("users")).isEmpty();
        clock.advance(Duration.ofSeconds(30));
        assertThat(registry.instances("users")).isEmpty();
    }

    @Test
    void stopsWhenRegistryIsClosedOrReset() {
        Upstream users = registry.upstream("users").start();
        registry.reset();
        assertThatThrownBy(() -> get(users.instance(0))).isInstanceOf(IOException.class);

        Upstream orders = registry.upstream("orders").start();
        registry.close();
        assertThatThrownBy(() -> get(orders.instance(0))).isInstanceOf(IOException.class);
    }

    @Test
    void delaysResponses() throws Exception {
        Upstream users = registry.upstream("users")
                .latency(Duration.ofMillis(80), Duration.ofMillis(90))
                .start();

        long start = System.nanoTime();
        get(users.instance(0));
        assertThat(Duration.ofNanos(System.nanoTime() - start)).isGreaterThanOrEqualTo(Duration.ofMillis(80));
    }

    @Test
    void failsSameRequestsWithSameSeed() throws Exception {
        List<Integer> first = statuses(7);

        assertThat(first).contains(200, 503);
        assertThat(statuses(7)).isEqualTo(first);
        assertThat(statuses(8)).isNotEqualTo(first);
    }

    private List<Integer> statuses(long seed) throws Exception {
        try (Upstream users =
                registry.upstream("users").errors(0.5, 503).seed(seed).start()) {
            List<Integer> statuses = new ArrayList<>();
            for (int i = 0; i < 40; i++) {
                statuses.add(get(users.instance(0)).statusCode());
            }
            return statuses;
        }
    }

    @Test
    void changesResponseOfRunningInstance() throws Exception {
        Upstream users = registry.upstream("users").start();
        users.instance(0).respond(500, "broken");
        users.instance(0).latency(Duration.ofMillis(1));

        assertThat(get(users.instance(0)).statusCode()).isEqualTo(500);
    }

    @Test
    void rejectsInvalidSettings() {
        assertThatThrownBy(() -> registry.upstream("users").instances(0).start())
                .hasMessage("instances: 0 (expected: 1 to 1000)");
        assertThatThrownBy(() -> registry.upstream("users").errors(1.1, 503).start())
                .hasMessage("errors: 1.1 (expected: 0 to 1)");
        assertThatThrownBy(() -> registry.upstream("users").respond(99, "").start())
                .hasMessage("status: 99 (expected: 200 to 599)");
    }

    private HttpResponse<String> get(UpstreamInstance instance) throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(instance.uri())
                .timeout(Duration.ofSeconds(60))
                .build();
        return client.send(request, BodyHandlers.ofString());
    }
}
