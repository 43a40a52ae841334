package io.rollcall.ai;

import static org.assertj.core.api.Assertions.assertThat;

import com.anthropic.client.okhttp.AnthropicOkHttpClient;
import com.anthropic.core.http.StreamResponse;
import com.anthropic.models.messages.MessageCreateParams;
import com.anthropic.models.messages.RawMessageStreamEvent;
import com.openai.client.OpenAIClient;
import com.openai.client.okhttp.OpenAIOkHttpClient;
import com.openai.models.chat.completions.ChatCompletionChunk;
import dev.langchain4j.http.client.jdk.JdkHttpClientBuilder;
import dev.langchain4j.model.chat.response.ChatResponse;
import dev.langchain4j.model.chat.response.PartialResponse;
import dev.langchain4j.model.chat.response.PartialResponseContext;
import dev.langchain4j.model.chat.response.StreamingChatResponseHandler;
import dev.langchain4j.model.openai.OpenAiStreamingChatModel;
import io.rollcall.Rollcall;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests that closing or cancelling a stream also stops the server's work. */
class CancelledStreamsTest {
    private ModelServers servers;
    private Rollcall rollcall;

    @BeforeEach
    void start() throws IOException {
        servers = ModelServers.start(1);
        rollcall = servers.connect();
    }

    @AfterEach
    void stop() {
        servers.close();
        rollcall.close();
    }

    enum Client {
        OPENAI {
            @Override
            void readAndCancel(Rollcall rollcall) {
                readFirstChunks(Chat.client(rollcall).build());
            }
        },
        OPENAI_BY_INTERCEPTOR {
            @Override
            void readAndCancel(Rollcall rollcall) {
                readFirstChunks(OpenAIOkHttpClient.builder()
                        .addInterceptor(Models.interceptor(rollcall))
                        .baseUrl("http://llama/v1")
                        .apiKey("none")
                        .build());
            }
        },
        ANTHROPIC {
            @Override
            void readAndCancel(Rollcall rollcall) {
                try (StreamResponse<RawMessageStreamEvent> response = AnthropicOkHttpClient.builder()
                        .addInterceptor(AnthropicHttpClient.over(rollcall))
                        .baseUrl("http://llama")
                        .apiKey("none")
                        .build()
                        .messages()
                        .createStreaming(MessageCreateParams.builder()
                                .model("m")
                                .maxTokens(9)
                                .addUserMessage("hello")
                                .build())) {
                    assertThat(response.stream().limit(3)).hasSize(3);
                }
            }
        },
        LANGCHAIN4J {
            @Override
            void readAndCancel(Rollcall rollcall) {
                OpenAiStreamingChatModel.builder()
                        .httpClientBuilder(
                                new JdkHttpClientBuilder().httpClientBuilder(Models.javaHttpClient(rollcall)))
                        .baseUrl("http://llama/v1")
                        .apiKey("none")
                        .modelName("m")
                        .build()
                        .chat("hello", new StreamingChatResponseHandler() {
                            @Override
                            public void onPartialResponse(
                                    PartialResponse partialResponse, PartialResponseContext context) {
                                context.streamingHandle().cancel();
                            }

                            @Override
                            public void onCompleteResponse(ChatResponse response) {}

                            @Override
                            public void onError(Throwable e) {}
                        });
            }
        };

        abstract void readAndCancel(Rollcall rollcall);

        private static void readFirstChunks(OpenAIClient ai) {
            try (com.openai.core.http.StreamResponse<ChatCompletionChunk> response = ai.chat()
                    .completions()
                    .createStreaming(Chat.request("hello").build())) {
                assertThat(response.stream().limit(3)).hasSize(3);
            }
        }
    }

    @ParameterizedTest
    @EnumSource
    void closesConnectionWhenStreamIsCancelled(Client client) throws InterruptedException {
        servers.endless = true;

        client.readAndCancel(rollcall);

        assertThat(servers.disconnects.tryAcquire(1, TimeUnit.MINUTES)).isTrue();
    }
}
