package io.rollcall.ai.spring;

import io.rollcall.Rollcall;
import io.rollcall.ai.Models;
import io.rollcall.loadbalancer.policy.ServicePolicy;
import io.rollcall.spring.RollcallBuilderCustomizer;
import java.net.URI;
import java.util.Optional;
import java.util.function.Predicate;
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
 * Load-balances the calls of Spring AI clients whose {@code base-url} is a service name. These services use Rollcall's
 * policy for model servers. The application's properties can override individual settings of that policy.
 */
// RollcallAutoConfiguration is referenced by name, because an application may use Spring AI without Rollcall's starter.
@AutoConfiguration(afterName = "io.rollcall.spring.autoconfigure.RollcallAutoConfiguration")
@ConditionalOnClass(RollcallBuilderCustomizer.class)
final class RollcallModelsAutoConfiguration {

    @Bean
    @Order(0)
    RollcallBuilderCustomizer rollcallModelPolicies(Environment environment) {
        return rollcall -> Stream.of("openai", "openai.chat", "openai.embedding", "anthropic")
                .flatMap(client ->
                        parseServiceName(environment.getProperty("spring.ai." + client + ".base-url")).stream())
                .forEach(service -> rollcall.service(
                        service, modelPolicy(service, rollcall.policies().forService(service), environment)));
    }

    /** Returns the policy for models. A property of the service applies even if it equals the ordinary default. */
    private static ServicePolicy modelPolicy(String service, ServicePolicy configuredPolicy, Environment environment) {
        Predicate<String> isSet = key -> environment.containsProperty("rollcall.services." + service + "." + key);
        ServicePolicy.Builder builder = Models.policy(configuredPolicy).toBuilder();
        if (isSet.test("strategy") || isSet.test("strategy.name")) {
            builder.strategy(configuredPolicy.strategy());
        }
        if (isSet.test("retry.attempts") || isSet.test("retry.budget") || isSet.test("retry.on-timeout")) {
            builder.retry(configuredPolicy.retry());
        }
        if (!isSet.test("retry.on-timeout")) {
            // The first server may still be computing, so other retry settings must not enable this by accident.
            builder.retry(retry -> retry.onTimeout(false));
        }
        return builder.build();
    }

    /** Returns the service name in {@code baseUrl}. A host is a service name if it has no dots and no port. */
    private static Optional<String> parseServiceName(@Nullable String baseUrl) {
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

        /** Adds Rollcall's interceptor after the application's interceptors, which would otherwise be bypassed. */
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

        /** Adds Rollcall's interceptor after the application's interceptors, which would otherwise be bypassed. */
        @Bean
        @Order
        AnthropicHttpClientBuilderCustomizer rollcallAnthropicCustomizer(Rollcall rollcall) {
            return client -> client.interceptor(Models.interceptor(rollcall));
        }
    }
}
