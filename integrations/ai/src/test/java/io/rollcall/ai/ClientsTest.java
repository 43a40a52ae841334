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
            UnaryOperator<String> over(Rollcall rollcall, Duration timeout) {
                return asking(OpenAIOkHttpClient.builder()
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
            UnaryOperator<String> over(Rollcall rollcall, Duration timeout) {
                return asking(OpenAIOkHttpClient.builder()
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
            UnaryOperator<String> over(Rollcall rollcall, Duration timeout) {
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
            UnaryOperator<String> over(Rollcall rollcall, Duration timeout) {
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

        abstract UnaryOperator<String> over(Rollcall rollcall, Duration timeout);

        private static UnaryOperator<String> asking(OpenAIClient ai) {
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

        String answer = client.over(rollcall, Duration.ofMinutes(1)).apply("hello");

        assertThat(servers.questions)
                .hasSize(2)
                .extracting(ModelServers.Question::server)
                .doesNotHaveDuplicates()
                .last()
                .hasToString(answer);
    }

    /** Ollama on a loopback address rejects requests for any other host name. */
    @ParameterizedTest
    @EnumSource
    void serverIsCalledByItsOwnAddress(Client client) {
        String answer = client.over(rollcall, Duration.ofMinutes(1)).apply("hello");

        assertThat(servers.questions)
                .extracting(sent -> sent.header("Host"))
                .containsExactly(servers.authority(Integer.parseInt(answer)));
    }

    @ParameterizedTest
    @EnumSource
    void conversationStaysWithItsServer(Client client) {
        UnaryOperator<String> ai = client.over(rollcall, Duration.ofMinutes(1));

        String home = ai.apply("hello");

        for (int i = 0; i < 5; i++) {
            assertThat(ai.apply("hello")).isEqualTo(home);
        }
    }

    @ParameterizedTest
    @EnumSource
    @Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void abortsRequestWhenCallerStopsWaiting(Client client) throws InterruptedException {
        warm(client);
        servers.endless = true;

        assertThatThrownBy(() -> client.over(rollcall, Duration.ofSeconds(1)).apply("hello"))
                .isInstanceOf(RuntimeException.class);
        servers.finish();

        assertThat(servers.abandoned.tryAcquire(1, TimeUnit.MINUTES)).isTrue();
        assertThat(servers.questions).hasSize(1 + 1);
    }

    @ParameterizedTest
    @EnumSource(
            mode = EnumSource.Mode.EXCLUDE,
            names = "LANGCHAIN4J") // The timeout of the JDK's client does not cover the body.
    @Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void abortsStreamWhenCallerStopsReading(Client client) throws InterruptedException {
        warm(client);
        servers.endless = true;
        servers.finish();

        assertThatThrownBy(() -> client.over(rollcall, Duration.ofSeconds(1)).apply("hello"))
                .isInstanceOf(RuntimeException.class);

        assertThat(servers.abandoned.tryAcquire(1, TimeUnit.MINUTES)).isTrue();
    }

    /** Warms up the client, whose first request takes seconds on a busy machine. */
    private void warm(Client client) {
        assertThat(client.over(rollcall, Duration.ofMinutes(1)).apply("hello")).isNotEmpty();
    }
}
