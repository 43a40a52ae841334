package io.rollcall;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rollcall.call.AttemptFailure;
import io.rollcall.call.CallAttempt;
import io.rollcall.call.CallRequest;
import io.rollcall.http.ServiceCallException;
import io.rollcall.mock.MockRegistry;
import io.rollcall.model.RequestContext;
import io.rollcall.model.ServiceInstance;
import io.rollcall.testing.HttpInstance;
import io.rollcall.testing.LongTimeouts;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests calls through a third-party client (the JDK's) while one of two instances drops its connections. */
class OtherClientsTest {
    private static final int CALLS = 20;

    private final MockRegistry registry = MockRegistry.start();
    private final HttpInstance healthyInstance = HttpInstance.start("users", "u-1");
    private final HttpInstance brokenInstance = HttpInstance.start("users", "u-2", HttpInstance::dropConnection);
    private final Rollcall rollcall =
            LongTimeouts.builder(registry.uri()).drainDelay(Duration.ZERO).build();
    private final DiscoveredService users = rollcall.service("users");
    private final HttpClient client = HttpClient.newHttpClient();

    @BeforeEach
    void start() {
        rollcall.register(healthyInstance.instance().build());
        rollcall.register(brokenInstance.instance().build());
        users.awaitInstances(2, Duration.ofSeconds(60));
    }

    @AfterEach
    void tearDown() {
        rollcall.close();
        healthyInstance.close();
        brokenInstance.close();
        registry.close();
    }

    @Test
    void noRetryableCallFails() throws IOException {
        for (int i = 0; i < CALLS; i++) {
            String reply = users.call(
                    CallRequest.http("GET", "/"),
                    attempt -> client.send(requestTo(attempt), BodyHandlers.ofString())
                            .body());
            assertThat(reply).isEqualTo("u-1");
        }
        assertThat(brokenInstance.requests()).isNotEmpty();
    }

    @Test
    void noCallFailsWithAsyncClient() {
        for (int i = 0; i < CALLS; i++) {
            assertThat(users.callAsync(
                            CallRequest.http("GET", "/"),
                            attempt -> client.sendAsync(requestTo(attempt), BodyHandlers.ofString())))
                    .succeedsWithin(Duration.ofSeconds(60))
                    .extracting(HttpResponse::body)
                    .isEqualTo("u-1");
        }
        assertThat(brokenInstance.requests()).isNotEmpty();
    }

    @Test
    void doesNotRetryRequestThatMayHaveBeenProcessed() {
        CallRequest request = pinnedRequest("u-2");

        assertThatThrownBy(
                        () -> users.call(request, attempt -> client.send(requestTo(attempt), BodyHandlers.ofString())))
                .isInstanceOfSatisfying(
                        ServiceCallException.class,
                        e -> assertThat(e.mayHaveBeenProcessed()).isTrue());
        assertThat(healthyInstance.requests()).isEmpty();
    }

    @Test
    void senderCanClassifyOutcomesOfItsProtocol() throws IOException {
        String reply = users.call(pinnedRequest("u-2"), attempt -> {
            String id = attempt.instance().id();
            if (id.equals("u-2")) {
                attempt.failed(AttemptFailure.REJECTED, new IOException("LOADING"));
            }
            return id;
        });

        assertThat(reply).isEqualTo("u-1");
    }

    @Test
    void interruptingTheCallerEndsTheCall() {
        assertThatThrownBy(() -> users.call(CallRequest.http("GET", "/"), attempt -> {
                    Thread.currentThread().interrupt();
                    return client.send(requestTo(attempt), BodyHandlers.ofString());
                }))
                .isInstanceOf(InterruptedIOException.class);

        assertThat(Thread.interrupted()).isTrue();
    }

    private CallRequest pinnedRequest(String id) {
        ServiceInstance instance = users.instances().stream()
                .filter(candidate -> candidate.id().equals(id))
                .findFirst()
                .orElseThrow();
        return new PinnedRequest(instance, RequestContext.empty(), false, true, false);
    }

    private record PinnedRequest(
            ServiceInstance chosen,
            RequestContext context,
            boolean isIdempotent,
            boolean isReplayable,
            boolean isSecure)
            implements CallRequest {}

    private static HttpRequest requestTo(CallAttempt attempt) {
        return HttpRequest.newBuilder(URI.create("http://" + attempt.instance().authority() + "/"))
                .build();
    }
}
