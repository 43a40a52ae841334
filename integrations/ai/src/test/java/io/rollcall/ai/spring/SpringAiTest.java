package io.rollcall.ai.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.Rollcall;
import io.rollcall.ai.ModelServers;
import io.rollcall.ai.Models;
import io.rollcall.loadbalancer.policy.RetryPolicy;
import io.rollcall.loadbalancer.policy.ServicePolicy;
import io.rollcall.spring.autoconfigure.RollcallAutoConfiguration;
import java.io.IOException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.springframework.ai.anthropic.http.okhttp.AnthropicHttpClientBuilderCustomizer;
import org.springframework.ai.chat.model.ChatModel;
import org.springframework.ai.model.anthropic.autoconfigure.AnthropicChatAutoConfiguration;
import org.springframework.ai.model.openai.autoconfigure.OpenAiChatAutoConfiguration;
import org.springframework.ai.model.tool.autoconfigure.ToolCallingAutoConfiguration;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

class SpringAiTest {
    private ModelServers servers;
    private ApplicationContextRunner application;

    @BeforeEach
    void start() throws IOException {
        servers = ModelServers.start(3);
        application = new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(
                        RollcallAutoConfiguration.class,
                        RollcallModelsAutoConfiguration.class,
                        ToolCallingAutoConfiguration.class,
                        OpenAiChatAutoConfiguration.class,
                        AnthropicChatAutoConfiguration.class))
                .withPropertyValues(
                        "rollcall.registry=" + servers.registry(),
                        "spring.ai.openai.base-url=http://llama/v1",
                        "spring.ai.openai.api-key=none",
                        "spring.ai.anthropic.base-url=http://llama",
                        "spring.ai.anthropic.api-key=none");
    }

    @AfterEach
    void stop() {
        servers.close();
    }

    @Test
    void chatModelIsBalanced() {
        servers.failures.add(ModelServers.CRASH);

        application.run(context -> {
            String response =
                    context.getBean("openAiChatModel", ChatModel.class).call("hello");

            assertThat(servers.requests)
                    .hasSize(2)
                    .extracting(ModelServers.RecordedRequest::server)
                    .doesNotHaveDuplicates()
                    .last()
                    .hasToString(response);
        });
    }

    /** Checks only the customizer, because Spring AI needs an older anthropic-java than the other tests use. */
    @Test
    void customizesAnthropicClient() {
        application.run(context -> assertThat(context)
                .hasBean("anthropicChatModel")
                .hasSingleBean(AnthropicHttpClientBuilderCustomizer.class));
    }

    @Test
    void appliesModelPolicyToServicesInBaseUrls() {
        application.run(context -> assertThat(
                        context.getBean(Rollcall.class).service("llama").policy())
                .isEqualTo(Models.policy()));
    }

    @Test
    void propertiesOverrideModelPolicy() {
        application
                .withPropertyValues("rollcall.services.llama.strategy=round-robin")
                .run(context -> {
                    ServicePolicy policy =
                            context.getBean(Rollcall.class).service("llama").policy();

                    assertThat(policy.strategy().name()).isEqualTo("round-robin");
                    assertThat(policy.retry()).isEqualTo(Models.policy().retry());
                });
    }

    @Test
    void otherRetrySettingsDoNotEnableRetriesAfterTimeouts() {
        application
                .withPropertyValues("rollcall.defaults.retry.attempts=2")
                .run(context -> assertThat(context.getBean(Rollcall.class)
                                .service("llama")
                                .policy()
                                .retry())
                        .isEqualTo(RetryPolicy.builder()
                                .attempts(2)
                                .onTimeout(false)
                                .build()));
    }

    @Test
    void propertiesApplyEvenIfTheyEqualTheOrdinaryDefaults() {
        application
                .withPropertyValues(
                        "rollcall.services.llama.strategy=least-request",
                        "rollcall.services.llama.retry.attempts=3",
                        "rollcall.services.llama.retry.budget=0.2",
                        "rollcall.services.llama.retry.on-timeout=true")
                .run(context -> {
                    ServicePolicy policy =
                            context.getBean(Rollcall.class).service("llama").policy();

                    assertThat(policy.strategy())
                            .isEqualTo(ServicePolicy.defaults().strategy());
                    assertThat(policy.retry())
                            .isEqualTo(ServicePolicy.defaults().retry());
                });
    }

    @Test
    void backsOffWhenRollcallIsDisabled() {
        application
                .withPropertyValues("rollcall.enabled=false")
                .run(context -> assertThat(context)
                        .hasNotFailed()
                        .hasBean("openAiChatModel")
                        .doesNotHaveBean("rollcallOpenAiCustomizer"));
    }
}
