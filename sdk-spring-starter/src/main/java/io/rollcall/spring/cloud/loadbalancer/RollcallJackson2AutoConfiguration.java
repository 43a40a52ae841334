package io.rollcall.spring.cloud.loadbalancer;

import io.rollcall.spring.InvalidSettingException;
import io.rollcall.spring.internal.call.BalancedServices;
import io.rollcall.spring.internal.call.BuilderProxy;
import io.rollcall.spring.internal.call.LoadBalancedBeans;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingClass;
import org.springframework.cloud.client.loadbalancer.LoadBalanced;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.ResolvableType;
import org.springframework.http.MediaType;
import org.springframework.http.ProblemDetail;
import org.springframework.http.client.SimpleClientHttpRequestFactory;
import org.springframework.http.codec.EncoderHttpMessageWriter;
import org.springframework.http.codec.HttpMessageWriter;
import org.springframework.http.codec.json.JacksonJsonEncoder;
import org.springframework.http.converter.HttpMessageConverter;
import org.springframework.http.converter.json.JacksonJsonHttpMessageConverter;
import org.springframework.web.client.RestClient;
import org.springframework.web.client.RestTemplate;
import org.springframework.web.reactive.function.client.WebClient;
import reactor.core.publisher.Mono;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.SerializationConfig;
import tools.jackson.databind.json.JsonMapper;

/**
 * Rejects a {@code @LoadBalanced} client that would write JSON with Jackson 3 in an application that stays on Jackson
 * 2. Spring prefers Jackson 3 once Rollcall has put it on the class path, and then ignores annotations such as Jackson
 * 2's {@code @JsonNaming}. A builder is checked when it builds a client, because only then are its converters known.
 * After the startup, that check only logs a warning, because it would fail calls that write no JSON.
 */
@AutoConfiguration(after = RollcallLoadBalancerAutoConfiguration.class)
@ConditionalOnBean(BalancedServices.class)
@ConditionalOnClass(
        value = RestClient.class,
        name = "org.springframework.boot.jackson2.autoconfigure.Jackson2AutoConfiguration")
@ConditionalOnMissingClass("org.springframework.boot.jackson.autoconfigure.JacksonAutoConfiguration")
@SuppressWarnings("removal") // Applications still use RestTemplate.
final class RollcallJackson2AutoConfiguration {
    private static final Logger LOG = LoggerFactory.getLogger(RollcallJackson2AutoConfiguration.class);

    /** Stands for the application's request bodies. */
    private record Body(String name) {}

    @Bean
    SmartInitializingSingleton rollcallJackson2TemplateCheck(@LoadBalanced ObjectProvider<RestTemplate> templates) {
        return () -> templates.forEach(RollcallJackson2AutoConfiguration::checkTemplate);
    }

    @Bean
    static LoadBalancedBeans<RestClient.Builder> rollcallJackson2RestClientCheck(
            ConfigurableApplicationContext context) {
        return checkEachBuild(RestClient.Builder.class, context, builder -> {
            List<HttpMessageConverter<?>> converters = new ArrayList<>();
            builder.clone()
                    .requestFactory(new SimpleClientHttpRequestFactory())
                    .configureMessageConverters(all -> all.configureMessageConverters(converters::add))
                    .build();
            checkConverters("RestClient", converters, "Pass the builder to Spring Boot's RestClientBuilderConfigurer");
        });
    }

    private static <T> LoadBalancedBeans<T> checkEachBuild(
            Class<T> type, ConfigurableApplicationContext context, Consumer<T> check) {
        AtomicBoolean hasWarned = new AtomicBoolean();
        BuilderProxy.Hooks<T> hooks = new BuilderProxy.Hooks<>() {
            @Override
            public T beforeBuild(T builder) {
                if (hasWarned.get()) {
                    return builder; // The check builds a second client, and has nothing more to report.
                }
                try {
                    check.accept(builder);
                } catch (InvalidSettingException e) {
                    if (!context.isRunning() && !context.isClosed()) {
                        throw e;
                    }
                    if (!hasWarned.getAndSet(true)) {
                        LOG.warn("{} Next: {}", e.getMessage(), e.nextStep());
                    }
                }
                return builder;
            }
        };
        return new LoadBalancedBeans<>(type, context, builder -> BuilderProxy.of(type, builder, hooks));
    }

    private static void checkTemplate(RestTemplate template) {
        checkConverters(
                "RestTemplate",
                template.getMessageConverters(),
                "Create it with Spring Boot's RestTemplateBuilder bean");
    }

    /** The first converter is always the application's choice, because Spring's own list starts with other ones. */
    private static void checkConverters(String client, List<HttpMessageConverter<?>> converters, String remedy) {
        int index = 0;
        while (index < converters.size() && !converters.get(index).canWrite(Body.class, MediaType.APPLICATION_JSON)) {
            index++;
        }
        if (index > 0
                && index < converters.size()
                && converters.get(index) instanceof JacksonJsonHttpMessageConverter json) {
            checkMapper(
                    client,
                    json.getMapper(),
                    remedy
                            + ", or make a MappingJackson2HttpMessageConverter with your ObjectMapper bean its first converter.");
        }
    }

    /** Spring adds its mix-in only to a mapper that it builds itself, perhaps with the application's settings. */
    private static void checkMapper(String client, ObjectMapper mapper, String remedy) {
        SerializationConfig config = mapper.serializationConfig();
        SerializationConfig defaults = JsonMapper.shared().serializationConfig();
        if (config.findMixInClassFor(ProblemDetail.class) != null
                && config.getPropertyNamingStrategy() == null
                && config.getSerializationFeatures() == defaults.getSerializationFeatures()
                && config.getDefaultPropertyInclusion().equals(defaults.getDefaultPropertyInclusion())) {
            throw new InvalidSettingException(
                    "@LoadBalanced " + client,
                    "writes JSON with Jackson 3, which Rollcall brings (expected: Jackson 2, like the rest of the"
                            + " application). It would ignore annotations such as Jackson 2's @JsonNaming.",
                    remedy);
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(WebClient.class)
    static class WebClients {
        @Bean
        static LoadBalancedBeans<WebClient.Builder> rollcallJackson2WebClientCheck(
                ConfigurableApplicationContext context) {
            return checkEachBuild(
                    WebClient.Builder.class,
                    context,
                    builder -> builder.clone()
                            .clientConnector((_, _, _) -> Mono.empty())
                            .codecs(codecs -> checkWriters(codecs.getWriters()))
                            .build());
        }

        private static void checkWriters(List<HttpMessageWriter<?>> writers) {
            HttpMessageWriter<?> first = writers.stream()
                    .filter(writer -> writer.canWrite(ResolvableType.forClass(Body.class), MediaType.APPLICATION_JSON))
                    .findFirst()
                    .orElse(null);
            if (first instanceof EncoderHttpMessageWriter<?> writer
                    && writer.getEncoder() instanceof JacksonJsonEncoder json) {
                checkMapper(
                        "WebClient",
                        json.getMapper(),
                        "Apply Spring Boot's WebClientCustomizer beans to the builder, or set Jackson 2's codecs.");
            }
        }
    }
}
