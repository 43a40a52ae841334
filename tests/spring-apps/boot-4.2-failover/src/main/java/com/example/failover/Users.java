package com.example.failover;

import io.github.resilience4j.circuitbreaker.annotation.CircuitBreaker;
import io.rollcall.spring.http.RollcallBalanced;
import java.io.IOException;
import org.springframework.cloud.client.loadbalancer.LoadBalanced;
import org.springframework.http.HttpRequest;
import org.springframework.http.HttpStatus;
import org.springframework.http.client.ClientHttpRequestExecution;
import org.springframework.http.client.ClientHttpResponse;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.client.RestClient;
import org.springframework.web.client.RestTemplate;
import org.springframework.web.reactive.function.client.ClientRequest;
import org.springframework.web.reactive.function.client.ClientResponse;
import org.springframework.web.reactive.function.client.ExchangeFunction;
import org.springframework.web.reactive.function.client.WebClient;
import reactor.core.publisher.Mono;

/** Calls user-service with each of Spring's clients. */
@RestController
@CircuitBreaker(name = "users")
@SuppressWarnings("removal") // Applications still use RestTemplate.
class Users {
    private static final String URL = "http://user-service/users/7";

    private final RestClient rollcallClient;
    private final RestClient restClient;
    private final RestTemplate restTemplate;
    private final WebClient webClient;

    Users(
            @RollcallBalanced RestClient.Builder rollcallClient,
            @LoadBalanced RestClient.Builder restClient,
            @LoadBalanced RestTemplate restTemplate,
            @LoadBalanced WebClient.Builder webClient) {
        this.rollcallClient = rollcallClient.requestInterceptor(Users::withToken).build();
        this.restClient = restClient.requestInterceptor(Users::withToken).build();
        this.restTemplate = restTemplate;
        restTemplate.getInterceptors().add(Users::withToken);
        this.webClient = webClient.filter(Users::failOnServerError).build();
    }

    @GetMapping("/rollcall-client")
    public String byRollcallClient() {
        return rollcallClient.get().uri(URL).retrieve().body(String.class);
    }

    @GetMapping("/rest-client")
    public String byRestClient() {
        return restClient.get().uri(URL).retrieve().body(String.class);
    }

    @GetMapping("/rest-template")
    public String byRestTemplate() {
        return restTemplate.getForObject(URL, String.class);
    }

    @GetMapping("/web-client")
    public String byWebClient() {
        return webClient.get().uri(URL).retrieve().bodyToMono(String.class).block();
    }

    /** Starts each call with an expired token, so that each call also renews it. */
    private static ClientHttpResponse withToken(HttpRequest request, byte[] body, ClientHttpRequestExecution next)
            throws IOException {
        request.getHeaders().setBearerAuth("expired");
        ClientHttpResponse response = next.execute(request, body);
        if (response.getStatusCode() != HttpStatus.UNAUTHORIZED) {
            return response;
        }
        response.close();
        request.getHeaders().setBearerAuth("valid");
        return next.execute(request, body);
    }

    private static Mono<ClientResponse> failOnServerError(ClientRequest request, ExchangeFunction next) {
        return next.exchange(ClientRequest.from(request)
                        .headers(headers -> headers.setBearerAuth("valid"))
                        .build())
                .flatMap(response ->
                        response.statusCode().is5xxServerError() ? response.createError() : Mono.just(response));
    }
}
