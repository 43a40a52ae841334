package io.rollcall.spring.cloud.loadbalancer.clients;

import static io.rollcall.testing.process.TestTimeouts.AWAIT_TIMEOUT;

import feign.Response;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import okhttp3.Headers;
import okhttp3.OkHttpClient;
import okhttp3.Request;
import org.apache.hc.client5.http.classic.HttpClient;
import org.apache.hc.client5.http.impl.classic.HttpClients;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.cloud.client.loadbalancer.LoadBalanced;
import org.springframework.cloud.openfeign.EnableFeignClients;
import org.springframework.cloud.openfeign.FeignClient;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.http.HttpHeaders;
import org.springframework.http.HttpMethod;
import org.springframework.http.RequestEntity;
import org.springframework.http.ResponseEntity;
import org.springframework.http.client.ClientHttpRequestFactory;
import org.springframework.http.client.ClientHttpResponse;
import org.springframework.http.client.HttpComponentsClientHttpRequestFactory;
import org.springframework.http.client.JdkClientHttpRequestFactory;
import org.springframework.http.client.ReactorClientHttpRequestFactory;
import org.springframework.http.client.SimpleClientHttpRequestFactory;
import org.springframework.http.client.reactive.ClientHttpConnector;
import org.springframework.http.client.reactive.JdkClientHttpConnector;
import org.springframework.http.client.reactive.ReactorClientHttpConnector;
import org.springframework.web.bind.annotation.DeleteMapping;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.PutMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RequestHeader;
import org.springframework.web.client.ResponseErrorHandler;
import org.springframework.web.client.RestClient;
import org.springframework.web.client.RestClientResponseException;
import org.springframework.web.client.RestTemplate;
import org.springframework.web.reactive.function.client.WebClient;
import org.springframework.web.reactive.function.client.WebClientResponseException;
import org.springframework.web.service.annotation.HttpExchange;
import org.springframework.web.service.registry.HttpServiceGroup;
import org.springframework.web.service.registry.ImportHttpServices;
import reactor.core.publisher.Mono;

/** A typical application with every kind of client that Spring balances. */
@SpringBootConfiguration
@EnableAutoConfiguration
@EnableFeignClients(clients = ClientsApplication.FeignUsers.class)
@ImportHttpServices(group = "blocking", types = ClientsApplication.BlockingUsers.class)
@ImportHttpServices(
        group = "reactive",
        types = ClientsApplication.ReactiveUsers.class,
        clientType = HttpServiceGroup.ClientType.WEB_CLIENT)
@SuppressWarnings("removal") // Applications still use RestTemplate.
class ClientsApplication {
    private static final java.net.http.HttpClient PLAIN_CLIENT = java.net.http.HttpClient.newHttpClient();
    private static final String RETRY_AFTER = HttpHeaders.RETRY_AFTER;
    /** By default, Apache HttpClient retries after a 503. */
    private static final HttpClient APACHE =
            HttpClients.custom().disableAutomaticRetries().build();

    static ConfigurableApplicationContext start(URI registry, Class<?>... configurations) {
        return builder(registry).sources(configurations).run();
    }

    static SpringApplicationBuilder builder(URI registry) {
        return new SpringApplicationBuilder(ClientsApplication.class)
                .web(WebApplicationType.NONE)
                .properties(
                        "spring.application.name=caller",
                        "rollcall.registry=" + registry,
                        "rollcall.lanes.header=x-lane",
                        "spring.http.clients.imperative.factory=jdk",
                        "spring.http.client.factory=jdk", // the name in Spring Boot 3.5
                        "spring.http.serviceclient.blocking.base-url=lb://user-service",
                        "spring.http.serviceclient.reactive.base-url=lb://user-service");
    }

    @Bean
    @LoadBalanced
    RestClient.Builder restClientBuilder() {
        return RestClient.builder();
    }

    @Bean
    @LoadBalanced
    RestTemplate restTemplate() {
        RestTemplate restTemplate = new RestTemplate();
        restTemplate.setErrorHandler(new NoErrors());
        return restTemplate;
    }

    @Bean
    @LoadBalanced
    WebClient.Builder webClientBuilder() {
        return WebClient.builder();
    }

    /**
     * An HTTP interface for calling a service. The URI parameter overrides the group's URL, so a test can choose the
     * service.
     */
    interface BlockingUsers {
        @HttpExchange
        ResponseEntity<String> send(
                HttpMethod method,
                URI uri,
                @RequestHeader Map<String, String> headers,
                @RequestBody(required = false) @Nullable String body);
    }

    /** The reactive version of the HTTP interface. */
    interface ReactiveUsers {
        @HttpExchange
        Mono<ResponseEntity<String>> send(
                HttpMethod method,
                URI uri,
                @RequestHeader Map<String, String> headers,
                @RequestBody(required = false) @Nullable String body);
    }

    /** The Feign version of the HTTP interface. Feign cannot take the HTTP method as a parameter. */
    @FeignClient("user-service")
    interface FeignUsers {
        @GetMapping
        Response get(URI uri, @RequestHeader Map<String, String> headers);

        @PostMapping
        Response post(URI uri, @RequestHeader Map<String, String> headers, @RequestBody String body);

        @PostMapping
        Response postWithoutBody(URI uri, @RequestHeader Map<String, String> headers);

        @DeleteMapping
        Response delete(URI uri, @RequestHeader Map<String, String> headers);

        @PutMapping
        Response put(URI uri, @RequestHeader Map<String, String> headers, @RequestBody String body);
    }

    /** Returns the client of this kind from {@code app}. */
    static TestedClient client(ClientKind kind, ConfigurableApplicationContext app) {
        return switch (kind) {
            case REST_CLIENT_OVER_JDK -> restClient(app, new JdkClientHttpRequestFactory());
            case REST_CLIENT_OVER_APACHE -> restClient(app, new HttpComponentsClientHttpRequestFactory(APACHE));
            case REST_CLIENT_OVER_NETTY -> restClient(app, new ReactorClientHttpRequestFactory());
            case REST_CLIENT_OVER_URL_CONNECTION -> restClient(app, new SimpleClientHttpRequestFactory());
            case REST_TEMPLATE -> restTemplate(app.getBean(RestTemplate.class));
            case HTTP_EXCHANGE -> httpExchange(app.getBean(BlockingUsers.class));
            case WEB_CLIENT_OVER_NETTY -> webClient(app, new ReactorClientHttpConnector());
            case WEB_CLIENT_OVER_JDK -> webClient(app, new JdkClientHttpConnector());
            case FEIGN -> OpeningClient.of(app.getBean(FeignUsers.class));
            case GATEWAY, GATEWAY_MVC -> gateway(app);
            case REACTIVE_HTTP_EXCHANGE -> reactiveHttpExchange(app.getBean(ReactiveUsers.class));
        };
    }

    private static TestedClient restClient(ConfigurableApplicationContext app, ClientHttpRequestFactory factory) {
        return client(app.getBean(RestClient.Builder.class)
                .clone()
                .requestFactory(factory)
                .build());
    }

    static TestedClient client(RestClient client) {
        return (method, service, path, headers, body) -> {
            RestClient.RequestBodySpec request = client.method(HttpMethod.valueOf(method))
                    .uri(URI.create("http://" + service + path))
                    .headers(requestHeaders -> headers.forEach(requestHeaders::set));
            if (body != null) {
                request.body(body);
            }
            return Objects.requireNonNull(request.exchange((sentRequest, response) -> new Reply(
                    response.getStatusCode().value(),
                    new String(response.getBody().readAllBytes(), StandardCharsets.UTF_8),
                    response.getHeaders().getFirst(RETRY_AFTER))));
        };
    }

    static TestedClient restTemplate(RestTemplate client) {
        return (method, service, path, headers, body) -> {
            RequestEntity.BodyBuilder request = RequestEntity.method(
                            HttpMethod.valueOf(method), URI.create("http://" + service + path))
                    .headers(requestHeaders -> headers.forEach(requestHeaders::set));
            return toReply(client.exchange(body == null ? request.build() : request.body(body), String.class));
        };
    }

    private static TestedClient httpExchange(BlockingUsers users) {
        return (method, service, path, headers, body) -> {
            try {
                return toReply(
                        users.send(HttpMethod.valueOf(method), URI.create("http://" + service + path), headers, body));
            } catch (RestClientResponseException e) {
                return new Reply(
                        e.getStatusCode().value(),
                        e.getResponseBodyAsString(),
                        Objects.requireNonNull(e.getResponseHeaders(), "headers")
                                .getFirst(RETRY_AFTER));
            }
        };
    }

    private static TestedClient webClient(ConfigurableApplicationContext app, ClientHttpConnector connector) {
        return client(app.getBean(WebClient.Builder.class)
                .clone()
                .clientConnector(connector)
                .build());
    }

    static TestedClient client(WebClient client) {
        return (method, service, path, headers, body) -> {
            WebClient.RequestBodySpec request = client.method(HttpMethod.valueOf(method))
                    .uri(URI.create("http://" + service + path))
                    .headers(requestHeaders -> headers.forEach(requestHeaders::set));
            if (body != null) {
                request.bodyValue(body);
            }
            return Objects.requireNonNull(request.exchangeToMono(response -> response.bodyToMono(String.class)
                            .map(text -> new Reply(
                                    response.statusCode().value(),
                                    text,
                                    response.headers().asHttpHeaders().getFirst(RETRY_AFTER))))
                    .block(AWAIT_TIMEOUT));
        };
    }

    private static TestedClient reactiveHttpExchange(ReactiveUsers users) {
        return (method, service, path, headers, body) -> {
            try {
                return toReply(Objects.requireNonNull(
                        users.send(HttpMethod.valueOf(method), URI.create("http://" + service + path), headers, body)
                                .block(AWAIT_TIMEOUT)));
            } catch (WebClientResponseException e) {
                return new Reply(
                        e.getStatusCode().value(),
                        e.getResponseBodyAsString(),
                        e.getHeaders().getFirst(RETRY_AFTER));
            }
        };
    }

    static TestedClient feign(FeignUsers users) {
        return (method, service, path, headers, body) -> {
            URI uri = URI.create("http://" + service + path);
            try (Response response = sendWithFeign(users, method, uri, headers, body)) {
                byte[] bytes = response.body().asInputStream().readAllBytes();
                String retryAfter = response.headers().getOrDefault(RETRY_AFTER, List.of()).stream()
                        .findFirst()
                        .orElse(null);
                return new Reply(response.status(), new String(bytes, StandardCharsets.UTF_8), retryAfter);
            }
        };
    }

    private static Response sendWithFeign(
            FeignUsers users, String method, URI uri, Map<String, String> headers, @Nullable String body) {
        if (body == null) {
            return switch (method) {
                case "POST" -> users.postWithoutBody(uri, headers);
                case "DELETE" -> users.delete(uri, headers);
                default -> users.get(uri, headers);
            };
        }
        return method.equals("PUT") ? users.put(uri, headers, body) : users.post(uri, headers, body);
    }

    /** Returns a plain HTTP client that sends its requests to the gateway. */
    private static TestedClient gateway(ConfigurableApplicationContext app) {
        return client(
                PLAIN_CLIENT,
                "http://127.0.0.1:" + app.getEnvironment().getRequiredProperty("local.server.port") + "/");
    }

    /** Wraps a JDK client that resolves service names. */
    static TestedClient client(java.net.http.HttpClient client) {
        return client(client, "http://");
    }

    private static TestedClient client(java.net.http.HttpClient client, String url) {
        return (method, service, path, headers, body) -> {
            HttpRequest.BodyPublisher publisher =
                    body == null ? BodyPublishers.noBody() : BodyPublishers.ofString(body);
            HttpRequest.Builder request =
                    HttpRequest.newBuilder(URI.create(url + service + path)).method(method, publisher);
            headers.forEach(request::setHeader);
            HttpResponse<String> response = client.send(request.build(), BodyHandlers.ofString());
            return new Reply(
                    response.statusCode(),
                    response.body(),
                    response.headers().firstValue(RETRY_AFTER).orElse(null));
        };
    }

    static TestedClient client(OkHttpClient client) {
        return (method, service, path, headers, body) -> {
            Request request = new Request.Builder()
                    .url("http://" + service + path)
                    .headers(Headers.of(headers))
                    .method(method, body == null ? null : okhttp3.RequestBody.create(body, null))
                    .build();
            try (okhttp3.Response response = client.newCall(request).execute()) {
                return new Reply(response.code(), response.body().string(), response.header(RETRY_AFTER));
            }
        };
    }

    private static Reply toReply(ResponseEntity<String> response) {
        return new Reply(
                response.getStatusCode().value(),
                String.valueOf(response.getBody()),
                response.getHeaders().getFirst(RETRY_AFTER));
    }

    private static final class NoErrors implements ResponseErrorHandler {
        @Override
        public boolean hasError(ClientHttpResponse response) {
            return false;
        }
    }
}
