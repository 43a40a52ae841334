package io.rollcall.ai;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.openai.client.OpenAIClient;
import com.openai.core.http.StreamResponse;
import com.openai.errors.OpenAIException;
import com.openai.models.chat.completions.ChatCompletionChunk;
import com.openai.models.chat.completions.ChatCompletionCreateParams;
import io.rollcall.Rollcall;
import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.HashSet;
import java.util.Iterator;
import java.util.Set;
import okhttp3.MediaType;
import okhttp3.Request;
import okhttp3.RequestBody;
import okio.Buffer;
import okio.BufferedSink;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests the policy and the client for model servers with openai-java. */
class ModelsTest {
    private ModelServers servers;
    private Rollcall rollcall;
    private OpenAIClient ai;

    @BeforeEach
    void start() throws IOException {
        servers = ModelServers.start(3);
        rollcall = servers.connect();
        ai = Chat.client(rollcall).build();
    }

    @AfterEach
    void stop() {
        servers.close();
        rollcall.close();
    }

    @Test
    void conversationStaysWithItsServer() {
        Set<String> answers = new HashSet<>();
        ChatCompletionCreateParams.Builder talk = Chat.question("hello");
        for (int turn = 0; turn < 10; turn++) {
            String answer = Chat.ask(ai, talk.build());
            answers.add(answer);
            talk.addSystemMessage(answer).addUserMessage("turn " + turn);
        }

        assertThat(answers).hasSize(1);
    }

    @Test
    void doesNotReadStreamedBodyForKey() throws IOException {
        Buffer stream = new Buffer().writeUtf8("{'model': 'm', 'messages': []}".replace('\'', '"'));
        Request question = new Request.Builder()
                .url("http://llama/v1/chat/completions")
                .post(new RequestBody() {
                    @Override
                    public MediaType contentType() {
                        return MediaType.get("application/json");
                    }

                    @Override
                    public void writeTo(BufferedSink sink) throws IOException {
                        sink.writeAll(stream);
                    }
                })
                .build();

        Models.httpClient(rollcall).newCall(question).execute().close();

        assertThat(servers.questions)
                .singleElement()
                .satisfies(sent -> assertThat(sent.body()).contains("messages"));
    }

    @Test
    void conversationsUseAllServers() {
        Set<String> answers = new HashSet<>();
        for (int talk = 0; talk < 50; talk++) {
            answers.add(Chat.ask(ai, "talk " + talk));
        }

        assertThat(answers).hasSize(3);
    }

    @Test
    void noRequestFailsWhileAServerHasCapacity() {
        assertThat(streamsAtOnce(3 * ModelServers.PLACES)).isEqualTo(3 * ModelServers.PLACES);
    }

    /** Opens {@code wanted} concurrent streams with identical requests, and returns how many of them succeed. */
    private int streamsAtOnce(int wanted) {
        if (wanted == 0) {
            return 0;
        }
        try (StreamResponse<ChatCompletionChunk> answer = ai.chat()
                .completions()
                .createStreaming(Chat.question("everybody asks this").build())) {
            return (int) answer.stream().limit(1).count() + streamsAtOnce(wanted - 1);
        }
    }

    @Test
    void streamIsBusyUntilItsLastByte() {
        String home = Chat.ask(ai, "hello");
        try (StreamResponse<ChatCompletionChunk> answer =
                ai.chat().completions().createStreaming(Chat.question("hello").build())) {
            Iterator<ChatCompletionChunk> chunks = answer.stream().iterator();
            assertThat(Chat.text(chunks.next())).isEqualTo(home);
            assertThat(Chat.ask(ai, "hello")).isNotEqualTo(home);
            servers.finish();
            chunks.forEachRemaining(chunk -> {});
        }
        assertThat(Chat.ask(ai, "hello")).isEqualTo(home);
    }

    @Test
    void retriesRequestThatFailsBeforeFirstByte() {
        servers.failures.add(ModelServers.CRASH);

        Chat.ask(Chat.client(rollcall).maxRetries(0).build(), "hello");

        assertThat(servers.questions)
                .hasSize(2)
                .extracting(ModelServers.Question::server)
                .doesNotHaveDuplicates();
    }

    @Test
    void attemptsOfTheSdkDoNotMultiplyThoseOfRollcall() {
        servers.failures.addAll(Collections.nCopies(100, 502));

        assertThatThrownBy(() -> Chat.ask(ai, "hello")).isInstanceOf(OpenAIException.class);

        assertThat(servers.questions).hasSize(3);
    }

    @Test
    void doesNotRetryRetriesOfVendorSdk() {
        servers.failures.addAll(Collections.nCopies(100, ModelServers.CRASH));

        assertThatThrownBy(() -> Chat.ask(Chat.client(rollcall).maxRetries(1).build(), "hello"))
                .isInstanceOf(OpenAIException.class);

        assertThat(servers.questions).hasSize(5 + 1); // Rollcall's attempts, and one retry of the SDK.
    }

    @Test
    void appliesTimeoutOfVendorSdk() {
        Chat.ask(ai, "hello");
        Chat.ask(Chat.client(rollcall).timeout(Duration.ofMinutes(1)).build(), "hello");

        assertThat(servers.questions)
                .extracting(question -> question.header("X-Stainless-Read-Timeout"))
                .containsExactly("600", "60");
    }

    @Test
    void keepsHostHeaderThatCallerSet() throws IOException {
        post("http://llama/v1/chat/completions", "Host", "models.example.org");

        assertThat(servers.questions)
                .singleElement()
                .satisfies(sent -> assertThat(sent.header("Host")).isEqualTo("models.example.org"));
    }

    @Test
    void keepsApiKeyWhenServerRedirectsToItself() throws IOException {
        post("http://llama/v1/chat/completions/", "Authorization", "Bearer key");

        assertThat(servers.questions)
                .extracting(sent -> sent.header("Authorization"))
                .containsExactly("Bearer key", "Bearer key");
    }

    private void post(String url, String header, String value) throws IOException {
        String question = "{'model': 'm', 'messages': []}".replace('\'', '"');
        Request request = new Request.Builder()
                .url(url)
                .header(header, value)
                .post(RequestBody.create(question, MediaType.get("application/json")))
                .build();
        Models.httpClient(rollcall).newCall(request).execute().close();
    }
}
