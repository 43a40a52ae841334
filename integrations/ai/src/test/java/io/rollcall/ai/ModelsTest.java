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
import java.net.Proxy;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.Collections;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import okhttp3.MediaType;
import okhttp3.OkHttpClient;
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
        Set<String> responses = new HashSet<>();
        ChatCompletionCreateParams.Builder conversation = Chat.request("hello");
        for (int turn = 0; turn < 10; turn++) {
            String response = Chat.send(ai, conversation.build());
            responses.add(response);
            conversation.addSystemMessage(response).addUserMessage("turn " + turn);
        }

        assertThat(responses).hasSize(1);
    }

    @Test
    void doesNotReadStreamedBodyForKey() throws IOException {
        Buffer stream = new Buffer().writeUtf8("{'model': 'm', 'messages': []}".replace('\'', '"'));
        Request request = new Request.Builder()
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

        Models.httpClient(rollcall).newCall(request).execute().close();

        assertThat(servers.requests)
                .singleElement()
                .satisfies(recordedRequest -> assertThat(recordedRequest.body()).contains("messages"));
    }

    @Test
    void conversationsUseAllServers() {
        Set<String> responses = new HashSet<>();
        for (int conversation = 0; conversation < 50; conversation++) {
            responses.add(Chat.send(ai, "talk " + conversation));
        }

        assertThat(responses).hasSize(3);
    }

    @Test
    void noRequestFailsWhileAServerHasCapacity() {
        assertThat(openConcurrentStreams(3 * ModelServers.DEFAULT_CAPACITY))
                .isEqualTo(3 * ModelServers.DEFAULT_CAPACITY);
    }

    /** Opens {@code count} concurrent streams with identical requests, and returns how many of them succeed. */
    private int openConcurrentStreams(int count) {
        if (count == 0) {
            return 0;
        }
        try (StreamResponse<ChatCompletionChunk> response = ai.chat()
                .completions()
                .createStreaming(Chat.request("everybody asks this").build())) {
            return (int) response.stream().limit(1).count() + openConcurrentStreams(count - 1);
        }
    }

    @Test
    void countsStreamAsInFlightUntilLastByte() {
        String firstServer = Chat.send(ai, "hello");
        try (StreamResponse<ChatCompletionChunk> response =
                ai.chat().completions().createStreaming(Chat.request("hello").build())) {
            Iterator<ChatCompletionChunk> chunks = response.stream().iterator();
            assertThat(Chat.text(chunks.next())).isEqualTo(firstServer);
            assertThat(Chat.send(ai, "hello")).isNotEqualTo(firstServer);
            servers.finish();
            chunks.forEachRemaining(chunk -> {});
        }
        assertThat(Chat.send(ai, "hello")).isEqualTo(firstServer);
    }

    @Test
    void retriesRequestThatFailsBeforeFirstByte() {
        servers.failures.add(ModelServers.CRASH);

        Chat.send(Chat.client(rollcall).maxRetries(0).build(), "hello");

        assertThat(servers.requests)
                .hasSize(2)
                .extracting(ModelServers.RecordedRequest::server)
                .doesNotHaveDuplicates();
    }

    @Test
    void doesNotMultiplyRetriesWithVendorSdk() {
        servers.failures.addAll(Collections.nCopies(100, 502));

        assertThatThrownBy(() -> Chat.send(ai, "hello")).isInstanceOf(OpenAIException.class);

        assertThat(servers.requests).hasSize(3);
    }

    @Test
    void doesNotRetryRetriesOfVendorSdk() {
        servers.failures.addAll(Collections.nCopies(100, ModelServers.CRASH));

        assertThatThrownBy(() -> Chat.send(Chat.client(rollcall).maxRetries(1).build(), "hello"))
                .isInstanceOf(OpenAIException.class);

        assertThat(servers.requests).hasSize(5 + 1); // Rollcall's attempts, and one retry of the SDK.
    }

    @Test
    void appliesTimeoutOfVendorSdk() {
        Chat.send(ai, "hello");
        Chat.send(Chat.client(rollcall).timeout(Duration.ofMinutes(1)).build(), "hello");

        assertThat(servers.requests)
                .extracting(request -> request.header("X-Stainless-Read-Timeout"))
                .containsExactly("600", "60");
    }

    @Test
    void keepsHostHeaderThatCallerSet() throws IOException {
        post("http://llama/v1/chat/completions", "Host", "models.example.org");

        assertThat(servers.requests)
                .singleElement()
                .satisfies(recordedRequest ->
                        assertThat(recordedRequest.header("Host")).isEqualTo("models.example.org"));
    }

    @Test
    void keepsApiKeyWhenServerRedirectsToItself() throws IOException {
        post("http://llama/v1/chat/completions/", "Authorization", "Bearer key");

        assertThat(servers.requests)
                .extracting(recordedRequest -> recordedRequest.header("Authorization"))
                .containsExactly("Bearer key", "Bearer key");
    }

    @Test
    void watchedServiceDoesNotTakeOverVendorsApi() {
        rollcall.service("api.vendor.example");
        OkHttpClient client = new OkHttpClient.Builder()
                .proxy(Proxy.NO_PROXY)
                .dns(host -> List.of())
                .addInterceptor(Models.interceptor(rollcall))
                .build();
        Request request =
                new Request.Builder().url("https://api.vendor.example/v1").build();

        assertThatThrownBy(() -> client.newCall(request).execute())
                .isInstanceOf(UnknownHostException.class)
                .hasMessageContaining("prefetch(\"api.vendor.example\")");
    }

    private void post(String url, String header, String value) throws IOException {
        String body = "{'model': 'm', 'messages': []}".replace('\'', '"');
        Request request = new Request.Builder()
                .url(url)
                .header(header, value)
                .post(RequestBody.create(body, MediaType.get("application/json")))
                .build();
        Models.httpClient(rollcall).newCall(request).execute().close();
    }
}
