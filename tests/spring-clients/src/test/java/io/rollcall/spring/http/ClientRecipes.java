package io.rollcall.spring.http;

import java.time.Duration;
import java.util.List;
import org.springframework.boot.restclient.RestTemplateBuilder;
import org.springframework.boot.webclient.WebClientCustomizer;
import org.springframework.cloud.client.loadbalancer.LoadBalanced;
import org.springframework.context.annotation.Bean;
import org.springframework.http.client.JdkClientHttpRequestFactory;
import org.springframework.web.client.RestTemplate;
import org.springframework.web.reactive.function.client.WebClient;

/** The load-balanced beans of docs/integrations/spring-clients.md. */
@SuppressWarnings("removal") // Applications still use RestTemplate.
class ClientRecipes {
    @Bean
    @LoadBalanced
    RestTemplate restTemplate(RestTemplateBuilder builder) {
        var client = java.net.http.HttpClient.newBuilder()
                .version(java.net.http.HttpClient.Version.HTTP_1_1)
                .connectTimeout(Duration.ofSeconds(1))
                .build();
        RestTemplate template = builder.build();
        template.setRequestFactory(new JdkClientHttpRequestFactory(client));
        return template;
    }

    @Bean
    @LoadBalanced
    WebClient.Builder webClientBuilder(List<WebClientCustomizer> customizers) {
        WebClient.Builder builder = WebClient.builder();
        customizers.forEach(customizer -> customizer.customize(builder));
        return builder;
    }
}
