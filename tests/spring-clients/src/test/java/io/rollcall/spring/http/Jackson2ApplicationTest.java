package io.rollcall.spring.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.PropertyNamingStrategies;
import com.fasterxml.jackson.databind.annotation.JsonNaming;
import io.rollcall.spring.InvalidSettingException;
import io.rollcall.testing.HttpInstance;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.jackson.autoconfigure.JacksonAutoConfiguration;
import org.springframework.boot.restclient.RestTemplateBuilder;
import org.springframework.boot.restclient.autoconfigure.RestClientBuilderConfigurer;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.webclient.WebClientCustomizer;
import org.springframework.cloud.client.loadbalancer.LoadBalanced;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.http.MediaType;
import org.springframework.http.codec.json.Jackson2JsonEncoder;
import org.springframework.http.converter.json.JacksonJsonHttpMessageConverter;
import org.springframework.http.converter.json.MappingJackson2HttpMessageConverter;
import org.springframework.web.client.RestClient;
import org.springframework.web.client.RestTemplate;
import org.springframework.web.reactive.function.client.WebClient;
import tools.jackson.databind.SerializationFeature;
import tools.jackson.databind.json.JsonMapper;

/** A Spring Boot 4 application has only Jackson 2, apart from Rollcall's Jackson 3. */
@Tag("extended")
@SuppressWarnings("removal") // Jackson 2 and RestTemplate are the subject.
class Jackson2ApplicationTest {
    private static final String URL = "http://users/";
    private static final User USER = new User("Ada");
    private static final String SNAKE_CASE = "{\"first_name\":\"Ada\"}";
    private static final String CAMEL_CASE = "{\"firstName\":\"Ada\"}";

    @AutoClose
    private final HttpInstance echo = HttpInstance.start(
            "users",
            "u-1",
            exchange -> HttpInstance.sendResponse(
                    exchange, 200, new String(exchange.getRequestBody().readAllBytes(), UTF_8)));

    private final ApplicationContextRunner jackson3Application = new ApplicationContextRunner()
            .withUserConfiguration(Application.class)
            .withPropertyValues(
                    "spring.cloud.gateway.server.webflux.enabled=false",
                    "spring.cloud.gateway.server.webmvc.enabled=false",
                    "rollcall.registration.enabled=false",
                    "rollcall.registry=static:users=" + echo.instance().build().authority());
    private final ApplicationContextRunner application = jackson3Application
            .withClassLoader(new FilteredClassLoader(JacksonAutoConfiguration.class))
            .withPropertyValues("spring.autoconfigure.exclude=" + JacksonAutoConfiguration.class.getName());

    @JsonNaming(PropertyNamingStrategies.SnakeCaseStrategy.class)
    record User(String firstName) {}

    @Test
    void plainRestTemplateStopsStartup() {
        application
                .withUserConfiguration(PlainTemplate.class)
                .run(context -> assertThat(context)
                        .getFailure()
                        .isInstanceOfSatisfying(InvalidSettingException.class, e -> {
                            assertThat(e)
                                    .hasMessageStartingWith("@LoadBalanced RestTemplate: writes JSON with Jackson 3");
                            assertThat(e.nextStep())
                                    .contains("RestTemplateBuilder", "MappingJackson2HttpMessageConverter");
                        }));
    }

    @Test
    void plainBuilderThatBuildsClientStopsStartup() {
        startAndUseBuilders((rest, _) -> rest.build())
                .run(context ->
                        assertThat(context).getFailure().hasMessageContaining("@LoadBalanced RestClient: writes JSON"));
        startAndUseBuilders((_, web) -> web.build())
                .run(context ->
                        assertThat(context).getFailure().hasMessageContaining("@LoadBalanced WebClient: writes JSON"));
    }

    @Test
    void converterThatComesTooLateStopsStartup() {
        startAndUseBuilders((rest, _) -> rest.messageConverters(
                                converters -> converters.add(new MappingJackson2HttpMessageConverter()))
                        .build())
                .run(context -> assertThat(context).getFailure().isInstanceOf(InvalidSettingException.class));
    }

    @Test
    void clientThatIsBuiltForEachCallKeepsWorking() {
        application.withUserConfiguration(PlainBuilders.class).run(context -> {
            assertThat(post(context.getBean("rest", RestClient.Builder.class))).isEqualTo(CAMEL_CASE);
            assertThat(post(context.getBean("web", WebClient.Builder.class))).isEqualTo(CAMEL_CASE);
        });
    }

    @Test
    void clientThatIsBuiltDuringShutdownKeepsWorking() {
        List<String> responses = new ArrayList<>();

        application.withUserConfiguration(PlainBuilders.class).run(context -> {
            RestClient.Builder builder = context.getBean("rest", RestClient.Builder.class);
            DefaultListableBeanFactory beans = (DefaultListableBeanFactory) context.getBeanFactory();
            beans.registerDisposableBean("farewell", () -> responses.add(post(builder)));
        });

        assertThat(responses).containsExactly(CAMEL_CASE);
    }

    @Test
    void chosenConvertersKeepWorking() {
        startAndUseBuilders((rest, web) -> {
                    JsonMapper.Builder indenting = JsonMapper.builder().enable(SerializationFeature.INDENT_OUTPUT);
                    assertThat(post(rest.clone()
                                    .configureMessageConverters(all ->
                                            all.withJsonConverter(new JacksonJsonHttpMessageConverter(indenting)))))
                            .isEqualToIgnoringWhitespace(CAMEL_CASE);
                    assertThat(post(rest.clone()
                                    .configureMessageConverters(
                                            all -> all.withJsonConverter(new MappingJackson2HttpMessageConverter()))))
                            .isEqualTo(SNAKE_CASE);
                    assertThat(post(rest.clone()
                                    .configureMessageConverters(all -> all.withJsonConverter(
                                            new JacksonJsonHttpMessageConverter(JsonMapper.shared())))))
                            .isEqualTo(CAMEL_CASE);
                    assertThat(post(rest.clone()
                                    .configureMessageConverters(
                                            all -> all.addCustomConverter(new JacksonJsonHttpMessageConverter()))))
                            .isEqualTo(CAMEL_CASE);
                    assertThat(post(web.clone()
                                    .codecs(codecs ->
                                            codecs.defaultCodecs().jacksonJsonEncoder(new Jackson2JsonEncoder()))))
                            .isEqualTo(SNAKE_CASE);
                })
                .run(context -> assertThat(context).hasNotFailed());
    }

    @Test
    void clientsWithBootsSettingsWriteWithJackson2() {
        application.withUserConfiguration(BootsClients.class).run(context -> {
            assertThat(context.getBean(RestTemplate.class).postForObject(URL, USER, String.class))
                    .isEqualTo(SNAKE_CASE);
            assertThat(post(context.getBean("rest", RestClient.Builder.class))).isEqualTo(SNAKE_CASE);
            assertThat(post(context.getBean("web", WebClient.Builder.class))).isEqualTo(SNAKE_CASE);
            assertThat(post(context.getBean("rollcallRestClientBuilder", RestClient.Builder.class)))
                    .isEqualTo(SNAKE_CASE);
            assertThat(post(context.getBean("rollcallWebClientBuilder", WebClient.Builder.class)))
                    .isEqualTo(SNAKE_CASE);
        });
    }

    @Test
    void applicationThatHasBootsJackson3IsNotChecked() {
        jackson3Application
                .withUserConfiguration(PlainTemplate.class)
                .run(context -> assertThat(context.getBean(RestTemplate.class).postForObject(URL, USER, String.class))
                        .isEqualTo(CAMEL_CASE));
    }

    private ApplicationContextRunner startAndUseBuilders(BiConsumer<RestClient.Builder, WebClient.Builder> action) {
        return application.withUserConfiguration(PlainBuilders.class).withInitializer(context -> {
            SmartInitializingSingleton user = () -> action.accept(
                    context.getBean("rest", RestClient.Builder.class), context.getBean("web", WebClient.Builder.class));
            ((GenericApplicationContext) context).registerBean(SmartInitializingSingleton.class, () -> user);
        });
    }

    private static String post(RestClient.Builder builder) {
        return builder.build()
                .post()
                .uri(URL)
                .contentType(MediaType.APPLICATION_JSON)
                .body(USER)
                .retrieve()
                .body(String.class);
    }

    private static String post(WebClient.Builder builder) {
        return builder.build()
                .post()
                .uri(URL)
                .bodyValue(USER)
                .retrieve()
                .bodyToMono(String.class)
                .block();
    }

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    static class Application {}

    @Configuration(proxyBeanMethods = false)
    static class PlainTemplate {
        @Bean
        @LoadBalanced
        RestTemplate template() {
            return new RestTemplate();
        }
    }

    @Configuration(proxyBeanMethods = false)
    static class PlainBuilders {
        @Bean
        @LoadBalanced
        RestClient.Builder rest() {
            return RestClient.builder();
        }

        @Bean
        @LoadBalanced
        WebClient.Builder web() {
            return WebClient.builder();
        }
    }

    @Configuration(proxyBeanMethods = false)
    static class BootsClients {
        @Bean
        @LoadBalanced
        RestTemplate template(RestTemplateBuilder builder) {
            return builder.build();
        }

        @Bean
        @LoadBalanced
        RestClient.Builder rest(RestClientBuilderConfigurer configurer) {
            return configurer.configure(RestClient.builder());
        }

        @Bean
        @LoadBalanced
        WebClient.Builder web(List<WebClientCustomizer> customizers) {
            WebClient.Builder builder = WebClient.builder();
            customizers.forEach(customizer -> customizer.customize(builder));
            return builder;
        }
    }
}
