package io.rollcall.ai;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.awaitility.Awaitility.await;

import io.rollcall.Rollcall;
import io.rollcall.loadbalancer.policy.ServicePolicy;
import io.rollcall.loadbalancer.route.RequestMatch;
import io.rollcall.loadbalancer.route.Route;
import io.rollcall.loadbalancer.route.Subset;
import io.rollcall.mock.MockRegistry;
import io.rollcall.mock.instance.RegistrationRequest;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import okhttp3.MediaType;
import okhttp3.Request;
import okhttp3.RequestBody;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Polls of a server's load carry the API key, so only servers that could receive the request are polled. */
class LoadPollCredentialsTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final int PROD = 0;
    private static final int DEV = 1;

    private final MockRegistry registry =
            MockRegistry.builder().ttl(Duration.ofHours(1)).start();
    private ModelServers servers;
    private Rollcall rollcall;

    @BeforeEach
    void start() throws IOException {
        servers = ModelServers.start(2);
        register(PROD, "prod");
        register(DEV, "dev");
        rollcall = Rollcall.builder()
                .registry(registry.uri().toString())
                .registryTimeout(TIMEOUT)
                .lookupTimeout(TIMEOUT)
                .build();
        rollcall.service("llama").awaitInstances(2, TIMEOUT);
    }

    @AfterEach
    void stop() {
        rollcall.close();
        servers.close();
        registry.close();
    }

    static List<ServicePolicy> onlyProd() {
        Route posts = Route.when(RequestMatch.method().is("POST"))
                .to(Subset.env("prod"))
                .strict();
        return List.of(
                ServicePolicy.builder().require(Subset.env("prod")).build(),
                ServicePolicy.builder().route(posts).build());
    }

    @ParameterizedTest
    @MethodSource("onlyProd")
    void skipsServerThatPolicyExcludes(ServicePolicy policy) throws IOException {
        rollcall.service("llama").setPolicy(policy);

        sendPrompt("http");

        awaitMorePollsOfProd();
        assertThat(countPolls(DEV)).isZero();
    }

    @Test
    void skipsCleartextServersForHttpsRequest() throws IOException {
        assertThatIOException().isThrownBy(() -> sendPrompt("https"));

        assertThat(servers.metricsRequests).isEmpty();
    }

    @Test
    void stopsPollingServerThatLeftRegistry() throws IOException {
        sendPrompt("http");
        await().atMost(TIMEOUT).until(() -> countPolls(DEV) > 0);

        registry.deregister("llama", "dev");
        await().atMost(TIMEOUT)
                .until(() -> rollcall.service("llama").instances().size() == 1);
        awaitMorePollsOfProd();
        long polls = countPolls(DEV);

        awaitMorePollsOfProd();
        assertThat(countPolls(DEV)).isEqualTo(polls);
    }

    private void register(int server, String env) {
        servers.metrics.put(server, "vllm:num_requests_running 0\n");
        int port = URI.create("http://" + servers.authority(server)).getPort();
        registry.register(RegistrationRequest.of("llama", "127.0.0.1", port)
                .id(env)
                .metadata("env", env)
                .build());
    }

    private void sendPrompt(String scheme) throws IOException {
        String body = "{\"model\":\"m\",\"messages\":[{\"role\":\"user\",\"content\":\"Hello\"}]}";
        Request request = new Request.Builder()
                .url(scheme + "://llama/v1/chat/completions")
                .header("Authorization", "Bearer key")
                .post(RequestBody.create(body, MediaType.get("application/json")))
                .build();
        Models.httpClient(rollcall).newCall(request).execute().close();
    }

    private void awaitMorePollsOfProd() {
        long initialPolls = countPolls(PROD);
        await().atMost(TIMEOUT).until(() -> countPolls(PROD) >= initialPolls + 2);
    }

    private long countPolls(int server) {
        return servers.metricsRequests.stream()
                .filter(poll -> poll.server() == server)
                .count();
    }
}
