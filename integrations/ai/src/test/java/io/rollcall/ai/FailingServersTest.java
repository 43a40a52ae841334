package io.rollcall.ai;

import static io.rollcall.testing.process.TestTimeouts.AWAIT_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.openai.client.OpenAIClient;
import com.openai.core.http.StreamResponse;
import com.openai.errors.OpenAIException;
import com.openai.errors.RateLimitException;
import com.openai.models.chat.completions.ChatCompletionChunk;
import io.rollcall.Rollcall;
import io.rollcall.model.ServiceInstance;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import okhttp3.OkHttpClient;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests calls to servers that die, stop responding, or reject every request. */
class FailingServersTest {
    private static final int STARTED_STREAMS = 20;
    private static final int WAITING_STREAMS = 10;

    private final ExecutorService callers = Executors.newCachedThreadPool();
    private ModelServers servers;
    private Rollcall rollcall;
    private OpenAIClient ai;

    @BeforeEach
    void start() throws IOException {
        servers = ModelServers.start(3);
        rollcall = servers.connect();
        ai = Chat.client(rollcall).timeout(AWAIT_TIMEOUT).build();
    }

    @AfterEach
    void stop() {
        servers.close();
        rollcall.close();
        callers.shutdownNow();
    }

    /** A response that keeps streaming until {@link ModelServers#finish} is called. */
    private record Stream(CompletableFuture<String> firstChunk, CompletableFuture<String> completion) {}

    private Stream openStream(String text) {
        return openStream(text, ai);
    }

    private Stream openStream(String text, OpenAIClient ai) {
        CompletableFuture<String> firstChunk = new CompletableFuture<>();
        return new Stream(
                firstChunk,
                CompletableFuture.supplyAsync(
                        () -> {
                            try (StreamResponse<ChatCompletionChunk> response = ai.chat()
                                    .completions()
                                    .createStreaming(Chat.request(text).build())) {
                                Iterator<ChatCompletionChunk> chunks =
                                        response.stream().iterator();
                                String server = Chat.text(chunks.next());
                                firstChunk.complete(server);
                                chunks.forEachRemaining(chunk -> {});
                                return server;
                            }
                        },
                        callers));
    }

    @ParameterizedTest(name = "headers before the first byte: {0}")
    @ValueSource(booleans = {false, true})
    void failsOnlyStartedStreamsWhenServerIsKilled(boolean headersFirst) {
        servers.capacity = STARTED_STREAMS + WAITING_STREAMS;
        servers.headersFirst = headersFirst;
        List<Stream> startedStreams = openStreams("begun", STARTED_STREAMS);
        startedStreams.forEach(stream -> assertThat(stream.firstChunk()).succeedsWithin(AWAIT_TIMEOUT));
        servers.delayResponses = true;
        List<Stream> waitingStreams = openStreams("waiting", WAITING_STREAMS);
        await().atMost(AWAIT_TIMEOUT).until(() -> servers.requests.size() == STARTED_STREAMS + WAITING_STREAMS);

        int killedServer = servers.requests.get(STARTED_STREAMS).server();
        servers.kill(killedServer);
        long retriedCount = servers.requests.stream()
                .skip(STARTED_STREAMS)
                .filter(request -> request.server() == killedServer)
                .count();
        await().atMost(AWAIT_TIMEOUT)
                .until(() -> servers.requests.size() >= STARTED_STREAMS + WAITING_STREAMS + retriedCount);
        servers.finish();

        assertThat(waitingStreams)
                .allSatisfy(stream -> assertThat(stream.completion())
                        .succeedsWithin(AWAIT_TIMEOUT)
                        .isNotEqualTo(Integer.toString(killedServer)));
        assertThat(startedStreams).allSatisfy(stream -> {
            if (stream.firstChunk().join().equals(Integer.toString(killedServer))) {
                assertThat(stream.completion()).failsWithin(AWAIT_TIMEOUT);
            } else {
                assertThat(stream.completion()).succeedsWithin(AWAIT_TIMEOUT);
            }
        });
        assertThat(servers.requests).hasSize((int) (STARTED_STREAMS + WAITING_STREAMS + retriedCount));
    }

    private List<Stream> openStreams(String text, int count) {
        List<Stream> streams = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            streams.add(openStream(text + " " + i));
        }
        return streams;
    }

    /** llama.cpp leaves its streams open when it stops, which looks the same as a slow model. */
    @Test
    void cancelsIdleStreamOnlyIfServerDeregistered() {
        ServiceInstance deregisteredServer =
                ServiceInstance.named("llama").id("gone").port(1).build();
        Stream registeredStream = openStream("stays", clientWithIdleChecks(null));
        Stream deregisteredStream = openStream("ends", clientWithIdleChecks(deregisteredServer));
        assertThat(registeredStream.firstChunk()).succeedsWithin(AWAIT_TIMEOUT);

        assertThat(deregisteredStream.completion()).failsWithin(AWAIT_TIMEOUT);

        assertThat(registeredStream.completion()).isNotDone();
        servers.finish();
        assertThat(registeredStream.completion()).succeedsWithin(AWAIT_TIMEOUT);
    }

    /**
     * Returns a client whose idle streams frequently check whether their server, or {@code serverOverride}, has
     * deregistered.
     */
    private OpenAIClient clientWithIdleChecks(@Nullable ServiceInstance serverOverride) {
        OkHttpClient.Builder client = Models.httpClient(rollcall).newBuilder();
        if (serverOverride != null) {
            client.addNetworkInterceptor(chain -> chain.proceed(chain.request()
                    .newBuilder()
                    .tag(ServiceInstance.class, serverOverride)
                    .build()));
        }
        return Chat.client(rollcall)
                .okHttpClient(client.addNetworkInterceptor(new StreamInterceptor(rollcall, Duration.ofMillis(20)))
                        .build())
                .build();
    }

    /** The vendors' SDKs make three attempts. */
    @Test
    void ejectsUnresponsiveServerAfterTwoTimeouts() {
        servers.unresponsiveServer = Integer.parseInt(Chat.send(ai, "hello"));
        OpenAIClient shortTimeoutClient = Chat.client(rollcall)
                .timeout(Duration.ofSeconds(1))
                .maxRetries(0)
                .build();

        assertThatThrownBy(() -> Chat.send(shortTimeoutClient, "hello")).isInstanceOf(OpenAIException.class);
        assertThatThrownBy(() -> Chat.send(shortTimeoutClient, "hello")).isInstanceOf(OpenAIException.class);
        await().atMost(AWAIT_TIMEOUT)
                .until(() -> rollcall.service("llama").explain().toString().contains("ejected"));

        assertThat(Chat.send(ai, "hello")).isNotEqualTo(Integer.toString(servers.unresponsiveServer));
    }

    /** llama.cpp and Ollama reject requests while they load their model. */
    @Test
    void requestSucceedsOnceServersHaveLoadedModel() {
        servers.failures.addAll(Collections.nCopies(3 + 3, 503));

        assertThat(Chat.send(ai, "hello")).isNotEmpty();

        assertThat(servers.requests).hasSize(3 + 3 + 1);
        assertThat(rollcall.service("llama").explain().toString()).doesNotContain("ejected");
    }

    @Test
    void reportsExhaustedQuotaImmediately() {
        servers.capacity = 0;
        servers.retryAfter = "3600";

        assertThatThrownBy(() -> Chat.send(ai, "hello"))
                .isInstanceOfSatisfying(
                        RateLimitException.class,
                        e -> assertThat(e.headers().values("Retry-After")).containsExactly("3600"));

        assertThat(servers.requests).hasSize(3);
    }

    /** Rollcall detects an exhausted quota after eight consecutive rejections, and checks again every few seconds. */
    @Test
    void exhaustedQuotaCausesNoRetryStorm() {
        servers.capacity = 0;
        OpenAIClient noRetryClient = Chat.client(rollcall).maxRetries(0).build();
        int singleAttemptCalls = 0;

        for (int i = 0; i < 100; i++) {
            servers.requests.clear();
            String text = "question " + i;
            assertThatThrownBy(() -> Chat.send(noRetryClient, text)).isInstanceOf(RateLimitException.class);
            singleAttemptCalls += servers.requests.size() == 1 ? 1 : 0;
        }

        assertThat(singleAttemptCalls).isGreaterThan(50);
    }

    @Test
    void spreadsConversationsWithSamePrefixAcrossServers() {
        servers.capacity = 50;

        List<Stream> streams = new ArrayList<>();
        for (int i = 0; i < 50; i++) {
            streams.add(openStream("everybody begins with this"));
            assertThat(streams.get(i).firstChunk()).succeedsWithin(AWAIT_TIMEOUT);
        }

        for (int server = 0; server < 3; server++) {
            int number = server;
            assertThat(servers.requests)
                    .filteredOn(request -> request.server() == number)
                    .hasSizeBetween(8, 21);
        }
    }
}
