package io.rollcall.ai;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.anthropic.client.AnthropicClient;
import com.anthropic.client.okhttp.AnthropicOkHttpClient;
import com.anthropic.models.messages.MessageCreateParams;
import com.openai.client.OpenAIClient;
import com.openai.client.okhttp.OpenAIOkHttpClient;
import com.openai.models.chat.completions.ChatCompletionCreateParams;
import dev.langchain4j.http.client.jdk.JdkHttpClientBuilder;
import dev.langchain4j.model.openai.OpenAiChatModel;
import io.rollcall.Rollcall;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests that all model clients from docs/integrations/ai-models.md behave the same way. */
class ClientsTest {
    private ModelServers servers;
    private Rollcall rollcall;

    @BeforeEach
    void start() throws IOException {
        servers = ModelServers.start(3);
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
            UnaryOperator<String> create(Rollcall rollcall, Duration timeout) {
                return asFunction(OpenAIOkHttpClient.builder()
                        .okHttpClient(Models.httpClient(rollcall))
                        .baseUrl("http://llama/v1")
                        .apiKey("none")
                        .maxRetries(0)
                        .timeout(timeout)
                        .build());
            }
        },
        OPENAI_BY_INTERCEPTOR {
            @Override
            UnaryOperator<String> create(Rollcall rollcall, Duration timeout) {
                return asFunction(OpenAIOkHttpClient.builder()
                        .addInterceptor(Models.interceptor(rollcall))
                        .baseUrl("http://llama/v1")
                        .apiKey("none")
                        .maxRetries(0)
                        .timeout(timeout)
                        .build());
            }
        },
        ANTHROPIC {
            @Override
            UnaryOperator<String> create(Rollcall rollcall, Duration timeout) {
                AnthropicClient ai = AnthropicOkHttpClient.builder()
                        .addInterceptor(AnthropicHttpClient.over(rollcall))
                        .baseUrl("http://llama")
                        .apiKey("none")
                        .maxRetries(0)
                        .timeout(timeout)
                        .build();
                return text -> ai.messages()
                        .create(MessageCreateParams.builder()
                                .model("m")
                                .maxTokens(9)
                                .addUserMessage(text)
                                .build())
                        .content()
                        .get(0)
                        .asText()
                        .text();
            }
        },
        LANGCHAIN4J {
            @Override
            UnaryOperator<String> create(Rollcall rollcall, Duration timeout) {
                return OpenAiChatModel.builder()
                        .httpClientBuilder(
                                new JdkHttpClientBuilder().httpClientBuilder(Models.javaHttpClient(rollcall)))
                        .baseUrl("http://llama/v1")
                        .apiKey("none")
                        .modelName("m")
                        .maxRetries(0)
                        .timeout(timeout)
                        .build()::chat;
            }
        };

        abstract UnaryOperator<String> create(Rollcall rollcall, Duration timeout);

        private static UnaryOperator<String> asFunction(OpenAIClient ai) {
            return text -> ai.chat()
                    .completions()
                    .create(ChatCompletionCreateParams.builder()
                            .model("m")
                            .addUserMessage(text)
                            .build())
                    .choices()
                    .get(0)
                    .message()
                    .content()
                    .orElseThrow();
        }
    }

    @ParameterizedTest
    @EnumSource
    void retriesRequestThatFailsBeforeFirstByte(Client client) {
        servers.failures.add(ModelServers.CRASH);

        String response = client.create(rollcall, Duration.ofMinutes(1)).apply("hello");

        assertThat(servers.requests)
                .hasSize(2)
                .extracting(ModelServers.RecordedRequest::server)
                .doesNotHaveDuplicates()
                .last()
                .hasToString(response);
    }

    /** Ollama on a loopback address rejects requests for any other host name. */
    @ParameterizedTest
    @EnumSource
    void sendsServerAddressAsHostHeader(Client client) {
        String response = client.create(rollcall, Duration.ofMinutes(1)).apply("hello");

        assertThat(servers.requests)
                .extracting(request -> request.header("Host"))
                .containsExactly(servers.authority(Integer.parseInt(response)));
    }

    @ParameterizedTest
    @EnumSource
    void conversationStaysWithItsServer(Client client) {
        UnaryOperator<String> ai = client.create(rollcall, Duration.ofMinutes(1));

        String firstServer = ai.apply("hello");

        for (int i = 0; i < 5; i++) {
            assertThat(ai.apply("hello")).isEqualTo(firstServer);
        }
    }

    @ParameterizedTest
    @EnumSource
    @Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void abortsRequestWhenCallerStopsWaiting(Client client) throws InterruptedException {
        warmUp(client);
        servers.endless = true;

        assertThatThrownBy(() -> client.create(rollcall, Duration.ofSeconds(1)).apply("hello"))
                .isInstanceOf(RuntimeException.class);
        servers.finish();

        assertThat(servers.disconnects.tryAcquire(1, TimeUnit.MINUTES)).isTrue();
        assertThat(servers.requests).hasSize(1 + 1);
    }

    @ParameterizedTest
    @EnumSource(
            mode = EnumSource.Mode.EXCLUDE,
            names = "LANGCHAIN4J") // The timeout of the JDK's client does not cover the body.
    @Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void abortsStreamWhenCallerStopsReading(Client client) throws InterruptedException {
        warmUp(client);
        servers.endless = true;
        servers.finish();

        assertThatThrownBy(() -> client.create(rollcall, Duration.ofSeconds(1)).apply("hello"))
                .isInstanceOf(RuntimeException.class);

        assertThat(servers.disconnects.tryAcquire(1, TimeUnit.MINUTES)).isTrue();
    }

    /** Warms up the client, whose first request takes seconds on a busy machine. */
    private void warmUp(Client client) {
        assertThat(client.create(rollcall, Duration.ofMinutes(1)).apply("hello"))
                .isNotEmpty();
    }
}
