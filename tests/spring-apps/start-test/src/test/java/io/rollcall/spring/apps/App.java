package io.rollcall.spring.apps;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rollcall.mock.MockRegistry;
import io.rollcall.mock.instance.RegisteredInstance;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import org.awaitility.core.ConditionTimeoutException;

/** A running application that is configured only by {@code rollcall.registry}. */
abstract class App implements AutoCloseable {
    /** The tests start several applications at once. On two cores, a start can then take more than a minute. */
    private static final Duration STARTUP_TIMEOUT = Duration.ofMinutes(4);

    private static final HttpClient HTTP = HttpClient.newHttpClient();

    private final MockRegistry registry;
    private final String service;

    App(MockRegistry registry, String service) {
        this.registry = registry;
        this.service = service;
    }

    abstract boolean isRunning();

    /** Returns the lines that the application has printed. */
    abstract List<String> lines();

    /** Requests a shutdown without waiting. */
    abstract void terminate();

    /** Stops the application. */
    @Override
    public abstract void close();

    void awaitRegistered() {
        try {
            await().atMost(STARTUP_TIMEOUT)
                    .failFast(() -> assertThat(isRunning()).as(this::output).isTrue())
                    .until(() -> registry.instances(service).size() == 1);
        } catch (ConditionTimeoutException e) {
            throw new AssertionError(service + " did not register. Its output:\n" + output(), e);
        }
    }

    void awaitDeregistered() {
        await().atMost(STARTUP_TIMEOUT).until(() -> registry.instances(service).isEmpty());
    }

    String get(String path) throws IOException, InterruptedException {
        return get(registry.instances(service).get(0), path);
    }

    String get(RegisteredInstance instance, String path) throws IOException, InterruptedException {
        HttpResponse<String> response = HTTP.send(
                HttpRequest.newBuilder(URI.create("http://" + instance.ip() + ":" + instance.port() + path))
                        .build(),
                HttpResponse.BodyHandlers.ofString());
        assertThat(response.statusCode())
                .as(() -> response.body() + " from an application that printed\n" + output())
                .isEqualTo(200);
        return response.body();
    }

    String output() {
        return String.join("\n", lines());
    }
}
