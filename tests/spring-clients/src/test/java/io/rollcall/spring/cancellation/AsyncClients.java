package io.rollcall.spring.cancellation;

import static org.springframework.cloud.gateway.support.ServerWebExchangeUtils.GATEWAY_REQUEST_URL_ATTR;

import io.rollcall.Rollcall;
import io.rollcall.call.CallAttempt;
import io.rollcall.call.CallObserver;
import io.rollcall.call.CallRequest;
import io.rollcall.event.RollcallListener;
import io.rollcall.spring.RollcallBuilderCustomizer;
import io.rollcall.spring.TestApplication;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.net.http.HttpResponse.BodySubscribers;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Flow;
import okhttp3.Call;
import okhttp3.Callback;
import okhttp3.OkHttpClient;
import okhttp3.Request;
import okhttp3.RequestBody;
import okhttp3.Response;
import org.eclipse.jetty.util.component.LifeCycle;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.WebApplicationType;
import org.springframework.cloud.gateway.filter.GatewayFilterChain;
import org.springframework.cloud.gateway.filter.GlobalFilter;
import org.springframework.cloud.gateway.filter.RouteToRequestUrlFilter;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.Ordered;
import org.springframework.http.HttpMethod;
import org.springframework.http.client.ReactorResourceFactory;
import org.springframework.http.client.reactive.ClientHttpConnector;
import org.springframework.http.client.reactive.JdkClientHttpConnector;
import org.springframework.http.client.reactive.JettyClientHttpConnector;
import org.springframework.http.client.reactive.ReactorClientHttpConnector;
import org.springframework.web.reactive.function.client.ClientResponse;
import org.springframework.web.reactive.function.client.WebClient;
import org.springframework.web.server.ServerWebExchange;
import reactor.core.publisher.Mono;
import reactor.netty.resources.ConnectionProvider;
import reactor.netty.resources.LoopResources;

/** A gateway application with each asynchronous client. Pools that have a limit hold one connection per instance. */
final class AsyncClients implements AutoCloseable {
    private final Map<String, Exchange> gatewayExchanges = new ConcurrentHashMap<>();
    private final HttpClient jdk =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final org.eclipse.jetty.client.HttpClient jetty = new org.eclipse.jetty.client.HttpClient();
    private final ConnectionProvider nettyPool = ConnectionProvider.create("one", 1);
    private final LoopResources loops = LoopResources.create("cancelled", 1, true);
    private final OkHttpClient okHttp = new OkHttpClient.Builder()
            .connectTimeout(Duration.ZERO)
            .readTimeout(Duration.ZERO)
            .writeTimeout(Duration.ZERO)
            .build();
    private final ConfigurableApplicationContext app;

    enum Kind {
        WEB_CLIENT_OVER_NETTY,
        WEB_CLIENT_OVER_JETTY,
        WEB_CLIENT_OVER_JDK,
        GATEWAY,
        SEND_ASYNC,
        ENQUEUE,
        CALL_ASYNC
    }

    /** A request and its progress. A request without a stage does not stall. */
    static final class Exchange {
        final CompletableFuture<Boolean> headers = new CompletableFuture<>();
        final CompletableFuture<Integer> status = new CompletableFuture<>();
        private final String service;
        private final String path;
        private final boolean uploads;
        private final boolean readsBody;

        Exchange(String service, @Nullable Stage stage) {
            this.service = service;
            this.path = stage == null ? "/" : "/stalled";
            this.uploads = stage == Stage.SENDING;
            this.readsBody = stage != Stage.HEADERS;
        }

        private String method() {
            return uploads ? "POST" : "GET";
        }

        private <T> Mono<T> ignoreBody() {
            return Mono.<T>never().doOnSubscribe(subscription -> headers.complete(true));
        }
    }

    AsyncClients(URI registry, RollcallListener listener, CallObserver observer) {
        jetty.setMaxConnectionsPerDestination(1);
        jetty.setIdleTimeout(0);
        LifeCycle.start(jetty);
        RollcallBuilderCustomizer settings = rollcall -> rollcall.listener(listener)
                .callObserver(observer)
                .registryTimeout(Duration.ofMinutes(5))
                .lookupTimeout(Duration.ofMinutes(5));
        String gateway = "spring.cloud.gateway.server.webflux.";
        app = TestApplication.builder(
                        "gateway",
                        registry,
                        "test.gateway=webflux",
                        "rollcall.registration.enabled=false",
                        gateway + "httpclient.pool.type=fixed",
                        gateway + "httpclient.pool.max-connections=1",
                        gateway + "routes[0].id=all",
                        gateway + "routes[0].uri=lb://by-header",
                        gateway + "routes[0].predicates[0]=Path=/**")
                .web(WebApplicationType.REACTIVE)
                .initializers(context -> {
                    context.getBeanFactory().registerSingleton("settings", settings);
                    context.getBeanFactory().registerSingleton("filter", new ExchangeFilter());
                })
                .run();
    }

    Rollcall rollcall() {
        return app.getBean(Rollcall.class);
    }

    /** Starts a call, and returns the action that cancels it. */
    Runnable start(Kind kind, Exchange exchange) {
        return switch (kind) {
            case WEB_CLIENT_OVER_NETTY ->
                subscribe(
                        exchange,
                        new ReactorClientHttpConnector(reactor.netty.http.client.HttpClient.create(nettyPool)
                                .runOn(loops)));
            case WEB_CLIENT_OVER_JETTY -> subscribe(exchange, new JettyClientHttpConnector(jetty));
            case WEB_CLIENT_OVER_JDK -> subscribe(exchange, new JdkClientHttpConnector(jdk));
            case GATEWAY -> {
                gatewayExchanges.put(exchange.service, exchange);
                yield track(exchange, send(exchange, jdk, "127.0.0.1:" + TestApplication.port(app)));
            }
            case SEND_ASYNC -> track(exchange, send(exchange, rollcall().javaHttpClient(okHttp), exchange.service));
            case ENQUEUE -> enqueue(exchange);
            case CALL_ASYNC ->
                track(
                        exchange,
                        rollcall()
                                .service(exchange.service)
                                .callAsync(
                                        CallRequest.http(exchange.method(), exchange.path),
                                        attempt -> sendAttempt(exchange, attempt)));
        };
    }

    private Runnable subscribe(Exchange exchange, ClientHttpConnector connector) {
        WebClient.RequestBodySpec request = app.getBean("rollcallWebClientBuilder", WebClient.Builder.class)
                .clone()
                .clientConnector(connector)
                .build()
                .method(HttpMethod.valueOf(exchange.method()))
                .uri("http://" + exchange.service + exchange.path);
        if (exchange.uploads) {
            request.bodyValue(StallingInstance.LARGE_BODY);
        }
        return request.exchangeToMono(response -> read(exchange, response))
                .subscribe(exchange.status::complete, exchange.status::completeExceptionally)::dispose;
    }

    private static Mono<Integer> read(Exchange exchange, ClientResponse response) {
        if (!exchange.readsBody) {
            return exchange.ignoreBody();
        }
        return response.bodyToFlux(byte[].class)
                .doOnNext(part -> exchange.headers.complete(true))
                .then(Mono.just(response.statusCode().value()));
    }

    private CompletableFuture<HttpResponse<Void>> sendAttempt(Exchange exchange, CallAttempt attempt) {
        return jdk.sendAsync(request(exchange, attempt.instance().authority()), response -> {
            attempt.responded(
                    response.statusCode(),
                    name -> response.headers().firstValue(name).orElse(null));
            return BodySubscribers.fromSubscriber(new BodyReader(exchange));
        });
    }

    private static CompletableFuture<HttpResponse<Void>> send(Exchange exchange, HttpClient client, String host) {
        return client.sendAsync(request(exchange, host), BodyHandlers.fromSubscriber(new BodyReader(exchange)));
    }

    private static HttpRequest request(Exchange exchange, String host) {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create("http://" + host + exchange.path));
        if (exchange.uploads) {
            request.POST(BodyPublishers.ofByteArray(StallingInstance.LARGE_BODY));
        }
        return request.header("X-Service", exchange.service).build();
    }

    private static Runnable track(Exchange exchange, CompletableFuture<HttpResponse<Void>> call) {
        call.handle((response, failure) -> failure == null
                ? exchange.status.complete(response.statusCode())
                : exchange.status.completeExceptionally(failure));
        return () -> call.cancel(true);
    }

    private Runnable enqueue(Exchange exchange) {
        Call call = rollcall()
                .httpClient(okHttp)
                .newCall(new Request.Builder()
                        .url("http://" + exchange.service + exchange.path)
                        .method(
                                exchange.method(),
                                exchange.uploads ? RequestBody.create(StallingInstance.LARGE_BODY) : null)
                        .build());
        CompletableFuture<Response> unreadResponse = new CompletableFuture<>();
        call.enqueue(new Callback() {
            @Override
            public void onFailure(Call ignored, IOException e) {
                exchange.status.completeExceptionally(e);
            }

            @Override
            public void onResponse(Call ignored, Response response) throws IOException {
                exchange.headers.complete(true);
                if (exchange.readsBody) {
                    response.body().bytes();
                    exchange.status.complete(response.code());
                } else {
                    unreadResponse.complete(response);
                }
            }
        });
        return () -> {
            call.cancel();
            unreadResponse.thenAccept(Response::close); // OkHttp requires this even after a cancellation.
        };
    }

    @Override
    public void close() {
        app.getBean(ReactorResourceFactory.class).setShutdownQuietPeriod(Duration.ZERO);
        app.close();
        LifeCycle.stop(jetty);
        nettyPool.dispose();
        loops.dispose();
    }

    private record BodyReader(Exchange exchange) implements Flow.Subscriber<List<ByteBuffer>> {
        @Override
        public void onSubscribe(Flow.Subscription subscription) {
            if (exchange.readsBody) {
                subscription.request(Long.MAX_VALUE);
            }
            exchange.headers.complete(true);
        }

        @Override
        public void onNext(List<ByteBuffer> part) {}

        @Override
        public void onError(Throwable failure) {}

        @Override
        public void onComplete() {}
    }

    /** Routes a request to the service in its header, and stalls after the response headers if the exchange says so. */
    private final class ExchangeFilter implements GlobalFilter, Ordered {
        @Override
        public int getOrder() {
            return RouteToRequestUrlFilter.ROUTE_TO_URL_FILTER_ORDER + 1;
        }

        @Override
        public Mono<Void> filter(ServerWebExchange web, GatewayFilterChain chain) {
            Exchange exchange =
                    gatewayExchanges.get(web.getRequest().getHeaders().getFirst("X-Service"));
            web.getAttributes().put(GATEWAY_REQUEST_URL_ATTR, URI.create("lb://" + exchange.service));
            return chain.filter(web).then(exchange.readsBody ? Mono.empty() : exchange.ignoreBody());
        }
    }
}
