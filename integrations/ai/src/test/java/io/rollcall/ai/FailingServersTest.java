package io.rollcall.ai;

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
    private static final Duration PATIENCE = Duration.ofMinutes(1);
    private static final int BEGUN = 20;
    private static final int WAITING = 10;

    private final ExecutorService callers = Executors.newCachedThreadPool();
    private ModelServers servers;
    private Rollcall rollcall;
    private OpenAIClient ai;

    @BeforeEach
    void start() throws IOException {
        servers = ModelServers.start(3);
        rollcall = servers.connect();
        ai = Chat.client(rollcall).timeout(PATIENCE).build();
    }

    @AfterEach
    void stop() {
        servers.close();
        rollcall.close();
        callers.shutdownNow();
    }

    /** A response that keeps streaming until {@link ModelServers#finish} is called. */
    private record Stream(CompletableFuture<String> first, CompletableFuture<String> last) {}

    private Stream stream(String text) {
        return stream(text, ai);
    }

    private Stream stream(String text, OpenAIClient ai) {
        CompletableFuture<String> first = new CompletableFuture<>();
        return new Stream(
                first,
                CompletableFuture.supplyAsync(
                        () -> {
                            try (StreamResponse<ChatCompletionChunk> answer = ai.chat()
                                    .completions()
                                    .createStreaming(Chat.question(text).build())) {
                                Iterator<ChatCompletionChunk> chunks =
                                        answer.stream().iterator();
                                String server = Chat.text(chunks.next());
                                first.complete(server);
                                chunks.forEachRemaining(chunk -> {});
                                return server;
                            }
                        },
                        callers));
    }

    @ParameterizedTest(name = "headers before the first byte: {0}")
    @ValueSource(booleans = {false, true})
    void failsOnlyStartedStreamsWhenServerIsKilled(boolean headersFirst) {
        servers.places = BEGUN + WAITING;
        servers.headersFirst = headersFirst;
        List<Stream> begun = streams("begun", BEGUN);
        begun.forEach(stream -> assertThat(stream.first()).succeedsWithin(PATIENCE));
        servers.late = true;
        List<Stream> waiting = streams("waiting", WAITING);
        await().atMost(PATIENCE).until(() -> servers.questions.size() == BEGUN + WAITING);

        int killed = servers.questions.get(BEGUN).server();
        servers.kill(killed);
        long moved = servers.questions.stream()
                .skip(BEGUN)
                .filter(question -> question.server() == killed)
                .count();
        await().atMost(PATIENCE).until(() -> servers.questions.size() >= BEGUN + WAITING + moved);
        servers.finish();

        assertThat(waiting)
                .allSatisfy(stream ->
                        assertThat(stream.last()).succeedsWithin(PATIENCE).isNotEqualTo(Integer.toString(killed)));
        assertThat(begun).allSatisfy(stream -> {
            if (stream.first().join().equals(Integer.toString(killed))) {
                assertThat(stream.last()).failsWithin(PATIENCE);
            } else {
                assertThat(stream.last()).succeedsWithin(PATIENCE);
            }
        });
        assertThat(servers.questions).hasSize((int) (BEGUN + WAITING + moved));
    }

    private List<Stream> streams(String text, int count) {
        List<Stream> streams = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            streams.add(stream(text + " " + i));
        }
        return streams;
    }

    /** llama.cpp leaves its streams open when it stops, which looks the same as a slow model. */
    @Test
    void cancelsIdleStreamOnlyIfServerDeregistered() {
        ServiceInstance gone = ServiceInstance.named("llama").id("gone").port(1).build();
        Stream stays = stream("stays", watching(null));
        Stream ends = stream("ends", watching(gone));
        assertThat(stays.first()).succeedsWithin(PATIENCE);

        assertThat(ends.last()).failsWithin(PATIENCE);

        assertThat(stays.last()).isNotDone();
        servers.finish();
        assertThat(stays.last()).succeedsWithin(PATIENCE);
    }

    /**
     * Returns a client whose idle streams frequently check whether their server, or {@code other}, has deregistered.
     */
    private OpenAIClient watching(@Nullable ServiceInstance other) {
        OkHttpClient.Builder client = Models.httpClient(rollcall).newBuilder();
        if (other != null) {
            client.addNetworkInterceptor(chain -> chain.proceed(chain.request()
                    .newBuilder()
                    .tag(ServiceInstance.class, other)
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
        servers.silent = Integer.parseInt(Chat.ask(ai, "hello"));
        OpenAIClient impatient = Chat.client(rollcall)
                .timeout(Duration.ofSeconds(1))
                .maxRetries(0)
                .build();

        assertThatThrownBy(() -> Chat.ask(impatient, "hello")).isInstanceOf(OpenAIException.class);
        assertThatThrownBy(() -> Chat.ask(impatient, "hello")).isInstanceOf(OpenAIException.class);
        await().atMost(PATIENCE)
                .until(() -> rollcall.service("llama").explain().toString().contains("ejected"));

        assertThat(Chat.ask(ai, "hello")).isNotEqualTo(Integer.toString(servers.silent));
    }

    /** llama.cpp and Ollama reject requests while they load their model. */
    @Test
    void requestSucceedsOnceServersHaveLoadedModel() {
        servers.failures.addAll(Collections.nCopies(3 + 3, 503));

        assertThat(Chat.ask(ai, "hello")).isNotEmpty();

        assertThat(servers.questions).hasSize(3 + 3 + 1);
        assertThat(rollcall.service("llama").explain().toString()).doesNotContain("ejected");
    }

    @Test
    void reportsExhaustedQuotaImmediately() {
        servers.places = 0;
        servers.retryAfter = "3600";

        assertThatThrownBy(() -> Chat.ask(ai, "hello"))
                .isInstanceOfSatisfying(
                        RateLimitException.class,
                        e -> assertThat(e.headers().values("Retry-After")).containsExactly("3600"));

        assertThat(servers.questions).hasSize(3);
    }

    /** Rollcall detects an exhausted quota after eight consecutive rejections, and checks again every few seconds. */
    @Test
    void exhaustedQuotaCausesNoRetryStorm() {
        servers.places = 0;
        OpenAIClient once = Chat.client(rollcall).maxRetries(0).build();
        int askedOne = 0;

        for (int i = 0; i < 100; i++) {
            servers.questions.clear();
            String text = "question " + i;
            assertThatThrownBy(() -> Chat.ask(once, text)).isInstanceOf(RateLimitException.class);
            askedOne += servers.questions.size() == 1 ? 1 : 0;
        }

        assertThat(askedOne).isGreaterThan(50);
    }

    @Test
    void conversationsThatBeginAlikeShareTheServers() {
        servers.places = 50;

        List<Stream> streams = new ArrayList<>();
        for (int i = 0; i < 50; i++) {
            streams.add(stream("everybody begins with this"));
            assertThat(streams.get(i).first()).succeedsWithin(PATIENCE);
        }

        for (int server = 0; server < 3; server++) {
            int number = server;
            assertThat(servers.questions)
                    .filteredOn(question -> question.server() == number)
                    .hasSizeBetween(8, 21);
        }
    }
}
