package io.rollcall.spring.invariants;

import io.rollcall.spring.invariants.Exchange.Reading;
import io.rollcall.spring.invariants.Payload.Kind;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublisher;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandler;
import java.net.http.HttpResponse.BodySubscribers;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import okhttp3.Call;
import okhttp3.Callback;
import okhttp3.Interceptor;
import okhttp3.MediaType;
import okhttp3.MultipartBody;
import okhttp3.OkHttpClient;
import okhttp3.Request;
import okhttp3.RequestBody;
import okhttp3.Response;
import okio.BufferedSink;
import org.jspecify.annotations.Nullable;
import org.springframework.core.io.InputStreamResource;
import org.springframework.http.HttpMethod;
import org.springframework.web.client.RestClient;
import org.springframework.web.client.RestTemplate;
import org.springframework.web.reactive.function.client.WebClient;
import reactor.adapter.JdkFlowAdapter;
import reactor.core.publisher.Flux;

/** Uses a client as an application would, and blocks until the exchange is over. */
@SuppressWarnings("removal") // Applications still use RestTemplate.
interface Sender {
    void send(Exchange exchange) throws Exception;

    /** Returns an OkHttp interceptor that counts how often it runs. */
    static Interceptor countingInterceptor() {
        return chain -> {
            chain.request().tag(Exchange.class).interceptions.incrementAndGet();
            return chain.proceed(chain.request());
        };
    }

    static Sender okHttp(OkHttpClient client, boolean async) {
        return exchange -> {
            Request.Builder request = new Request.Builder()
                    .url(exchange.url().toString())
                    .method(exchange.request.method(), okHttpBody(exchange))
                    .tag(Exchange.class, exchange);
            exchange.addHeadersTo(request::addHeader);
            Call call = client.newCall(request.build());
            if (exchange.request.timeout() != null) {
                call.timeout().timeout(exchange.request.timeout().toNanos(), TimeUnit.NANOSECONDS);
            }
            exchange.cancelled.thenRun(call::cancel);
            try (Response response = async ? awaitResult(enqueue(call, exchange)) : call.execute()) {
                exchange.recordHead(response.code(), response.headers().toMultimap()::forEach);
                exchange.readBody(response.body().byteStream());
            }
        };
    }

    private static Future<Response> enqueue(Call call, Exchange exchange) {
        CompletableFuture<Response> result = new CompletableFuture<>();
        call.enqueue(new Callback() {
            @Override
            public void onResponse(Call ignored, Response response) {
                exchange.callbacks.incrementAndGet();
                result.complete(response);
            }

            @Override
            public void onFailure(Call ignored, IOException e) {
                exchange.callbacks.incrementAndGet();
                result.completeExceptionally(e);
            }
        });
        return result;
    }

    private static @Nullable RequestBody okHttpBody(Exchange exchange) {
        Payload payload = exchange.payload;
        RequestBody customBody = new RequestBody() {
            @Override
            public MediaType contentType() {
                return MediaType.get("text/plain");
            }

            @Override
            public long contentLength() {
                return payload.kind() == Kind.FILE ? payload.bytes().length : -1;
            }

            @Override
            public boolean isOneShot() {
                return payload.kind() == Kind.PUBLISHER;
            }

            @Override
            public void writeTo(BufferedSink sink) throws IOException {
                if (payload.kind() != Kind.ITERATOR) {
                    payload.writeTo(sink.outputStream());
                    return;
                }
                for (byte[] chunk : payload.chunks()) {
                    sink.write(chunk);
                }
            }
        };
        return switch (payload.kind()) {
            case NONE -> Set.of("POST", "PUT", "PATCH").contains(exchange.request.method()) ? RequestBody.EMPTY : null;
            case BYTES -> RequestBody.create(payload.bytes());
            case MULTIPART ->
                new MultipartBody.Builder()
                        .addFormDataPart("title", "Grüße")
                        .addFormDataPart("file", "report.txt", customBody)
                        .build();
            default -> customBody;
        };
    }

    static Sender jdk(HttpClient client, boolean async) {
        return jdk(client, async, exchange -> HttpRequest.newBuilder(exchange.url()));
    }

    /** Returns a client of the gateway on {@code port}. A header tells the gateway where to send the request. */
    static Sender gateway(HttpClient browser, int port) {
        return jdk(
                browser,
                true,
                exchange -> HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + exchange.request.target()))
                        .header(Applications.TARGET_HEADER, exchange.authority));
    }

    private static Sender jdk(HttpClient client, boolean async, Function<Exchange, HttpRequest.Builder> builder) {
        return exchange -> {
            HttpRequest.Builder request =
                    builder.apply(exchange).method(exchange.request.method(), jdkBody(exchange.payload));
            exchange.addHeadersTo(request::header);
            if (exchange.request.timeout() != null) {
                request.timeout(exchange.request.timeout());
            }
            BodyHandler<InputStream> handler = head -> {
                exchange.recordHead(head.statusCode(), head.headers().map()::forEach);
                return exchange.request.reading() == Reading.ALL
                        ? BodySubscribers.mapping(BodySubscribers.ofByteArray(), ByteArrayInputStream::new)
                        : BodySubscribers.ofInputStream();
            };
            try (InputStream body = (async
                            ? awaitResult(propagateCancellation(client.sendAsync(request.build(), handler), exchange))
                            : client.send(request.build(), handler))
                    .body()) {
                exchange.readBody(body);
            }
        };
    }

    private static BodyPublisher jdkBody(Payload payload) {
        return switch (payload.kind()) {
            case NONE -> BodyPublishers.noBody();
            case BYTES -> BodyPublishers.ofByteArray(payload.bytes());
            case FILE ->
                payload.bytes().length == 0
                        ? BodyPublishers.noBody()
                        : BodyPublishers.fromPublisher(
                                BodyPublishers.ofInputStream(payload::open), payload.bytes().length);
            case STREAM -> BodyPublishers.ofInputStream(payload::open);
            case ITERATOR -> BodyPublishers.ofByteArrays(payload.chunks());
            case MULTIPART ->
                BodyPublishers.concat(BodyPublishers.ofString("title"), BodyPublishers.ofInputStream(payload::open));
            case PUBLISHER ->
                BodyPublishers.fromPublisher(JdkFlowAdapter.publisherToFlowPublisher(payload.publisher()));
        };
    }

    static Sender restClient(RestClient client) {
        return exchange -> {
            RestClient configuredClient = !exchange.request.intercepted()
                    ? client
                    : client.mutate()
                            .requestInterceptor((request, body, next) -> {
                                exchange.interceptions.incrementAndGet();
                                return next.execute(request, body);
                            })
                            .build();
            RestClient.RequestBodySpec request = configuredClient
                    .method(HttpMethod.valueOf(exchange.request.method()))
                    .uri(exchange.url())
                    .headers(headers -> exchange.addHeadersTo(headers::add));
            if (exchange.payload.kind() == Kind.PUBLISHER) {
                request.body(exchange.payload::writeTo);
            } else if (exchange.payload.kind() != Kind.NONE) {
                request.body(toSpringBody(exchange.payload));
            }
            request.exchange((sentRequest, response) -> {
                exchange.recordHead(response.getStatusCode().value(), response.getHeaders()::forEach);
                exchange.readBody(response.getBody());
                return true;
            });
        };
    }

    static Sender restTemplate(RestTemplate client) {
        return exchange -> client.execute(
                exchange.url(),
                HttpMethod.valueOf(exchange.request.method()),
                request -> {
                    exchange.addHeadersTo(request.getHeaders()::add);
                    if (exchange.payload.kind() != Kind.NONE) {
                        client.httpEntityCallback(toSpringBody(exchange.payload))
                                .doWithRequest(request);
                    }
                },
                response -> {
                    exchange.recordHead(response.getStatusCode().value(), response.getHeaders()::forEach);
                    exchange.readBody(response.getBody());
                    return true;
                });
    }

    /** Returns the object that Spring's converters write. */
    private static Object toSpringBody(Payload payload) {
        return switch (payload.kind()) {
            case NONE, BYTES -> payload.bytes();
            case FILE -> payload.file();
            case STREAM, PUBLISHER -> new InputStreamResource(payload::open);
            case ITERATOR -> payload.records();
            case MULTIPART -> payload.parts();
        };
    }

    static Sender webClient(WebClient client) {
        return exchange -> {
            WebClient configuredClient = !exchange.request.intercepted()
                    ? client
                    : client.mutate()
                            .filter((request, next) -> {
                                exchange.interceptions.incrementAndGet();
                                return next.exchange(request);
                            })
                            .build();
            WebClient.RequestBodySpec request = configuredClient
                    .method(HttpMethod.valueOf(exchange.request.method()))
                    .uri(exchange.url())
                    .headers(headers -> exchange.addHeadersTo(headers::add));
            if (exchange.payload.kind() == Kind.PUBLISHER) {
                request.body(exchange.payload.publisher(), ByteBuffer.class);
            } else if (exchange.payload.kind() != Kind.NONE) {
                request.bodyValue(toSpringBody(exchange.payload));
            }
            Future<ByteArrayOutputStream> body = propagateCancellation(
                    request.exchangeToFlux(response -> {
                                exchange.recordHead(
                                        response.statusCode().value(),
                                        response.headers().asHttpHeaders()::forEach);
                                return limitBody(response.bodyToFlux(byte[].class), exchange.request.reading());
                            })
                            .collect(ByteArrayOutputStream::new, ByteArrayOutputStream::writeBytes)
                            .toFuture(),
                    exchange);
            exchange.readBody(new ByteArrayInputStream(awaitResult(body).toByteArray()));
        };
    }

    private static Flux<byte[]> limitBody(Flux<byte[]> body, Reading reading) {
        return switch (reading) {
            case ALL -> body;
            case FIRST_BYTE -> body.filter(part -> part.length > 0).take(1);
            case NOTHING -> Flux.empty();
        };
    }

    /** Feign buffers every body before it calls the client. */
    static Sender feign(feign.Client client) {
        return exchange -> {
            Map<String, Collection<String>> headers = new TreeMap<>(exchange.request.headers());
            byte[] body = exchange.payload.kind() == Kind.NONE ? null : exchange.payload.bytes();
            if (body != null) {
                headers.put("Content-Length", List.of(Integer.toString(body.length)));
            }
            feign.Request request = feign.Request.create(
                    feign.Request.HttpMethod.valueOf(exchange.request.method()),
                    exchange.url().toString(),
                    headers,
                    body,
                    null,
                    null);
            try (feign.Response response = client.execute(request, new feign.Request.Options())) {
                exchange.recordHead(
                        response.status(),
                        consumer -> response.headers()
                                .forEach((name, values) -> consumer.accept(name, new ArrayList<>(values))));
                exchange.readBody(
                        response.body() == null
                                ? InputStream.nullInputStream()
                                : response.body().asInputStream());
            }
        };
    }

    private static <T> Future<T> propagateCancellation(CompletableFuture<T> call, Exchange exchange) {
        exchange.cancelled.thenRun(() -> call.cancel(true));
        return call;
    }

    private static <T> T awaitResult(Future<T> call) throws Exception {
        try {
            return call.get();
        } catch (ExecutionException e) {
            throw e.getCause() instanceof Exception cause ? cause : e;
        }
    }
}
