package io.rollcall.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.Rollcall;
import io.rollcall.mock.MockRegistry;
import io.rollcall.model.ServiceInstance;
import java.io.IOException;
import java.io.PipedReader;
import java.io.PipedWriter;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Runs commands and captures their output. */
public final class Terminal {
    private static final JsonMapper JSON = JsonMapper.builder().build();
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    static {
        warmUp();
    }

    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();

    /**
     * Registers and finds an instance once. The commands have fixed timeouts of 10 to 20 s, which a busy machine can
     * spend on loading the classes of the first request.
     */
    private static void warmUp() {
        try (MockRegistry registry =
                        MockRegistry.builder().refreshCallers(false).start();
                Rollcall rollcall = Rollcall.builder()
                        .registry(registry.uri().toString())
                        .registryTimeout(TIMEOUT)
                        .lookupTimeout(TIMEOUT)
                        .drainDelay(Duration.ZERO)
                        .build()) {
            rollcall.register(ServiceInstance.named("warm-up").port(80).build());
            rollcall.service("warm-up").awaitInstances(1, TIMEOUT);
        }
    }

    public int run(String... args) {
        return Main.run(new PrintWriter(out, true), new PrintWriter(err, true), args);
    }

    /** Runs a command whose output pipe is closed, as with {@code | head -1}. */
    int runWithoutReader(String... args) throws IOException {
        PipedWriter pipe = new PipedWriter();
        new PipedReader(pipe).close();
        return Main.run(new PrintWriter(pipe, true), new PrintWriter(err, true), args);
    }

    /** Starts a command that runs until it is stopped. */
    Running start(String... args) {
        CompletableFuture<Integer> code = new CompletableFuture<>();
        Thread thread = new Thread(() -> code.complete(run(args)));
        thread.start();
        return new Running(thread, code);
    }

    public String out() {
        return out.toString();
    }

    public String err() {
        return err.toString();
    }

    List<String> lines() {
        return out().lines().toList();
    }

    String lastLine() {
        return lines().get(lines().size() - 1);
    }

    public JsonNode lastJson() {
        return JSON.readTree(lastLine());
    }

    void awaitOut(String text) {
        Awaitility.await()
                .atMost(TIMEOUT)
                .untilAsserted(() -> assertThat(out()).as(this::err).contains(text));
    }

    /** A running command. Closing it simulates Ctrl-C. */
    record Running(Thread thread, CompletableFuture<Integer> code) implements AutoCloseable {
        int stop() {
            thread.interrupt();
            return code.orTimeout(TIMEOUT.toSeconds(), TimeUnit.SECONDS).join();
        }

        @Override
        public void close() {
            stop();
        }
    }
}
