package io.rollcall.ai.spring;

import io.rollcall.Rollcall;
import io.rollcall.ai.Models;
import io.rollcall.spring.RollcallBuilderCustomizer;
import java.net.URI;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.ai.anthropic.http.okhttp.AnthropicHttpClientBuilderCustomizer;
import org.springframework.ai.openai.http.okhttp.OpenAiHttpClientBuilderCustomizer;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.annotation.Order;
import org.springframework.core.env.Environment;

/**
 * Balances the calls of Spring AI's clients whose {@code base-url} names a service. These services get the policy for
 * models, except for what the application's properties say.
 */
// By name: an application may have Spring AI without the starter.
@AutoConfiguration(afterName = "io.rollcall.spring.RollcallAutoConfiguration")
@ConditionalOnClass(RollcallBuilderCustomizer.class)
final class RollcallModelsAutoConfiguration {

    @Bean
    @Order(0)
    RollcallBuilderCustomizer rollcallModelPolicies(Environment environment) {
        return rollcall -> Stream.of("openai", "openai.chat", "openai.embedding", "anthropic")
                .flatMap(client -> service(environment.getProperty("spring.ai." + client + ".base-url")).stream())
                .forEach(service -> rollcall.service(
                        service, Models.policy(rollcall.policies().of(service))));
    }

    /** The service that {@code baseUrl} names: a host without dots and without a port. */
    private static Optional<String> service(@Nullable String baseUrl) {
        return Optional.ofNullable(baseUrl)
                .map(url -> URI.create(url.strip()))
                .filter(url -> url.getPort() < 0)
                .map(URI::getHost)
                .filter(host -> !host.contains(".") && !host.equals("localhost"));
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(OpenAiHttpClientBuilderCustomizer.class)
    @ConditionalOnBean(Rollcall.class)
    static class OpenAi {

        /** After the application's own, whose interceptors come first. */
        @Bean
        @Order
        OpenAiHttpClientBuilderCustomizer rollcallOpenAiCustomizer(Rollcall rollcall) {
            return client -> client.interceptor(Models.interceptor(rollcall));
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(AnthropicHttpClientBuilderCustomizer.class)
    @ConditionalOnBean(Rollcall.class)
    static class Anthropic {

        /** After the application's own, whose interceptors come first. */
        @Bean
        @Order
        AnthropicHttpClientBuilderCustomizer rollcallAnthropicCustomizer(Rollcall rollcall) {
            return client -> client.interceptor(Models.interceptor(rollcall));
        }
    }
}
