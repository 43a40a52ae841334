package io.rollcall.spring.cloud.loadbalancer.clients;

import static io.rollcall.testing.process.TestTimeouts.AWAIT_TIMEOUT;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.netty.buffer.ByteBufAllocator;
import io.rollcall.DiscoveredService;
import io.rollcall.loadbalancer.policy.ServicePolicy;
import io.rollcall.loadbalancer.strategy.Strategies;
import io.rollcall.spring.testing.Fleet;
import io.rollcall.testing.HttpInstance;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.hc.client5.http.impl.classic.HttpClients;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.reactivestreams.Publisher;
import org.springframework.core.io.InputStreamResource;
import org.springframework.core.io.buffer.DataBuffer;
import org.springframework.core.io.buffer.DataBufferUtils;
import org.springframework.core.io.buffer.NettyDataBufferFactory;
import org.springframework.http.MediaType;
import org.springframework.http.StreamingHttpOutputMessage;
import org.springframework.http.client.BufferingClientHttpRequestFactory;
import org.springframework.http.client.ClientHttpRequestFactory;
import org.springframework.http.client.HttpComponentsClientHttpRequestFactory;
import org.springframework.http.client.JdkClientHttpRequestFactory;
import org.springframework.http.client.JettyClientHttpRequestFactory;
import org.springframework.http.client.ReactorClientHttpRequestFactory;
import org.springframework.http.client.SimpleClientHttpRequestFactory;
import org.springframework.http.client.reactive.ClientHttpConnector;
import org.springframework.http.client.reactive.ClientHttpRequest;
import org.springframework.http.client.reactive.ClientHttpRequestDecorator;
import org.springframework.http.client.reactive.JdkClientHttpConnector;
import org.springframework.http.client.reactive.ReactorClientHttpConnector;
import org.springframework.util.MultiValueMap;
import org.springframework.util.StreamUtils;
import org.springframework.web.client.ResourceAccessException;
import org.springframework.web.client.RestClient;
import org.springframework.web.reactive.function.BodyInserter;
import org.springframework.web.reactive.function.BodyInserters;
import org.springframework.web.reactive.function.client.WebClient;
import org.springframework.web.reactive.function.client.WebClientResponseException;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * If the first instance is busy, an upload must either arrive intact at another instance or return the first response.
 */
@ExtendWith(BalancedApps.Resolver.class)
class SpringUploadsTest {
    private static final String CONTENT = "0123456789".repeat(2_000);
    private static final String COMPLETE_UPLOAD = "200 whole";
    private static final AtomicInteger SERVICE_COUNTER = new AtomicInteger();

    private final AtomicBoolean busy = new AtomicBoolean();
    private final List<Integer> receivedLengths = new CopyOnWriteArrayList<>();
    private final BalancedApps apps;
    private final Fleet files;

    SpringUploadsTest(BalancedApps apps) {
        this.apps = apps;
        this.files = Fleet.start(apps.registry(), "users-uploads-" + SERVICE_COUNTER.incrementAndGet());
        for (int i = 0; i < 2; i++) {
            files.add("1.0.0", exchange -> {
                String body = new String(exchange.getRequestBody().readAllBytes(), UTF_8);
                receivedLengths.add(body.length());
                boolean reject = busy.getAndSet(false);
                String summary = body.contains(CONTENT) ? "whole" : "only " + body.length() + " bytes";
                HttpInstance.sendResponse(exchange, reject ? 429 : 200, reject ? "busy" : summary);
            });
        }
        awaitInstances(ClientKind.REST_CLIENT_OVER_JDK);
    }

    private void awaitInstances(ClientKind kind) {
        DiscoveredService service = apps.rollcall(kind).service(files.service());
        service.awaitInstances(2, AWAIT_TIMEOUT);
        service.setPolicy(ServicePolicy.builder()
                .strategy(Strategies.roundRobin())
                .retry(retry -> retry.minPerSecond(1_000))
                .build());
    }

    @AfterEach
    void stop() {
        files.close();
    }

    static Stream<Arguments> bodies() {
        return Stream.of(
                body("a text", MediaType.TEXT_PLAIN, () -> CONTENT),
                body("a stream", MediaType.TEXT_PLAIN, () -> new InputStreamResource(stream())),
                body("a stream of known length", MediaType.TEXT_PLAIN, SpringUploadsTest::file),
                body("a writer", MediaType.TEXT_PLAIN, () -> {
                    InputStream in = stream();
                    return (StreamingHttpOutputMessage.Body) in::transferTo;
                }),
                body("a form", MediaType.APPLICATION_FORM_URLENCODED, () -> parts(CONTENT)),
                body("a part of a form", MediaType.MULTIPART_FORM_DATA, () -> parts(file())));
    }

    private static Arguments body(String name, MediaType type, Supplier<Object> body) {
        return Arguments.of(name, type, body);
    }

    /** Spring buffers these bodies. */
    @ParameterizedTest(name = "{0}")
    @MethodSource("bodies")
    void eachUploadOfARestClientArrives(String name, MediaType type, Supplier<Object> body) {
        RestClient.Builder builder = apps.restClient();
        Map.of(
                        "Rollcall's builder",
                        apps.rollcallRestClient(),
                        "JDK",
                        builder.clone().requestFactory(new JdkClientHttpRequestFactory()),
                        "Apache",
                        builder.clone()
                                .requestFactory(new HttpComponentsClientHttpRequestFactory(HttpClients.custom()
                                        .disableAutomaticRetries()
                                        .build())),
                        "Netty",
                        builder.clone().requestFactory(new ReactorClientHttpRequestFactory()),
                        "URLConnection",
                        builder.clone().requestFactory(new SimpleClientHttpRequestFactory()))
                .forEach((library, client) ->
                        assertThat(put(client, type, body.get())).as(library).isEqualTo(COMPLETE_UPLOAD));
    }

    private @Nullable String put(RestClient.Builder client, MediaType type, Object body) {
        busy.set(true);
        RestClient.RequestBodySpec request = client.build().put().uri(url()).contentType(type);
        if (body instanceof StreamingHttpOutputMessage.Body writer) {
            request.body(writer::writeTo);
        } else {
            request.body(body);
        }
        return request.exchange((sentRequest, response) -> response.getStatusCode()
                        .value() + " " + new String(response.getBody().readAllBytes(), UTF_8));
    }

    @Test
    void doesNotReplayStreamThatJettyReadBeforeConnecting() throws Exception {
        JettyClientHttpRequestFactory jetty = new JettyClientHttpRequestFactory();
        jetty.afterPropertiesSet();
        try {
            assertFailsAtDeadInstance(jetty, CONTENT.length());
        } finally {
            jetty.destroy();
        }
    }

    @Test
    void doesNotReplayLargeBufferedStream() {
        assertFailsAtDeadInstance(
                new BufferingClientHttpRequestFactory(new SimpleClientHttpRequestFactory()), 1_100_000);
    }

    /** With round robin, one of two calls starts at the dead instance. */
    private void assertFailsAtDeadInstance(ClientHttpRequestFactory library, int length) {
        files.kill(1);

        Throwable failure = catchThrowable(() -> {
            post(library, length);
            post(library, length);
        });

        assertThat(receivedLengths).isSubsetOf(length);
        assertThat(failure).isInstanceOf(ResourceAccessException.class);
    }

    private void post(ClientHttpRequestFactory library, int length) {
        InputStream in = new ByteArrayInputStream(new byte[length]);
        apps.rollcallRestClient()
                .clone()
                .requestFactory(library)
                .build()
                .post()
                .uri(url())
                .body(out -> StreamUtils.copyRange(in, out, 0, length - 1))
                .retrieve()
                .toBodilessEntity();
    }

    /** Filters that log or sign a body wrap it, even if it is empty. */
    @Test
    void webClientRetriesEmptyBodies() {
        BodyInserter<Object, ClientHttpRequest> wrappedBody =
                (request, context) -> BodyInserters.empty().insert(new ClientHttpRequestDecorator(request), context);

        assertThat(put(apps.webClient(), wrappedBody)).isEqualTo("200 only 0 bytes");
        assertThat(put(apps.webClient(), BodyInserters.fromPublisher(Mono.empty(), Map.class)))
                .isEqualTo("200 only 0 bytes");
    }

    @Test
    void webClientSendsEmptyValueWithoutChunks() {
        WebClient.Builder jdk = apps.webClient().clone().clientConnector(new JdkClientHttpConnector());

        assertThat(put(jdk, BodyInserters.fromValue(""))).isEqualTo("200 only 0 bytes");
        assertThat(files.instance(1).requests())
                .singleElement()
                .satisfies(sentRequest -> assertThat(
                                sentRequest.getRequestHeaders().get("Transfer-Encoding"))
                        .isNull());
    }

    static Stream<Arguments> inserters() {
        return Stream.of(
                inserter("a text", true, () -> BodyInserters.fromValue(CONTENT)),
                inserter("a form", true, () -> BodyInserters.fromFormData("name", CONTENT)),
                inserter("a buffer", true, () -> BodyInserters.fromValue(buffer())),
                inserter("a Mono of a buffer", true, () -> BodyInserters.fromDataBuffers(Mono.just(buffer()))),
                inserter("a Mono that works once", true, () -> {
                    InputStream in = stream();
                    return BodyInserters.fromPublisher(Mono.fromCallable(in::readAllBytes), byte[].class);
                }),
                inserter(
                        "a stream, joined", true, () -> BodyInserters.fromDataBuffers(DataBufferUtils.join(buffers()))),
                inserter("a stream of buffers", false, () -> BodyInserters.fromDataBuffers(buffers())),
                inserter("a stream", false, () -> BodyInserters.fromValue(new InputStreamResource(stream()))),
                inserter("a part of a form", false, () -> BodyInserters.fromMultipartData("file", file())));
    }

    private static Arguments inserter(
            String name, boolean replayable, Supplier<BodyInserter<?, ? super ClientHttpRequest>> body) {
        return Arguments.of(name, replayable, body);
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("inserters")
    void webClientUploadArrivesOrReturnsFirstResponse(
            String name, boolean replayable, Supplier<BodyInserter<?, ? super ClientHttpRequest>> body) {
        Map.of(
                        "Netty",
                        apps.webClient().clone().clientConnector(new ReactorClientHttpConnector()),
                        "JDK",
                        apps.webClient().clone().clientConnector(new JdkClientHttpConnector()),
                        "Rollcall's builder",
                        apps.rollcallWebClient())
                .forEach((library, client) -> assertThat(put(client, body.get()))
                        .as(library)
                        .isEqualTo(replayable ? COMPLETE_UPLOAD : "429 busy"));
    }

    /** A copy would reach the HTTP library as one buffer, and would allow a retry after the body was sent. */
    @Test
    void documentedUploadStreamsFileWithoutCopy(@TempDir Path folder) throws IOException {
        Path file = Files.writeString(folder.resolve("upload"), CONTENT.repeat(50));
        List<Integer> bufferSizes = new CopyOnWriteArrayList<>();
        WebClient client = apps.webClient()
                .clone()
                .clientConnector(recordBufferSizes(bufferSizes))
                .build();
        busy.set(true);

        assertThat(catchThrowable(() -> upload(client, file)))
                .isInstanceOf(WebClientResponseException.TooManyRequests.class);
        files.kill(1);
        assertThat(List.of(upload(client, file), upload(client, file))).containsOnly("whole");

        assertThat(receivedLengths).containsExactly(1_000_000, 1_000_000, 1_000_000);
        assertThat(bufferSizes).isNotEmpty().allMatch(size -> size <= 64 * 1024);
    }

    @Test
    void documentsTestedUpload() throws IOException {
        Path root = Path.of("").toAbsolutePath();
        while (!Files.exists(root.resolve("README.md"))) {
            root = root.getParent();
        }
        String source = Files.readString(root.resolve(
                "tests/spring-clients/src/test/java/" + Uploads.class.getName().replace('.', '/') + ".java"));

        assertThat(Files.readString(root.resolve("docs/integrations/spring-clients.md")))
                .containsIgnoringWhitespaces(source.substring(source.indexOf("import ")));
    }

    private @Nullable String upload(WebClient client, Path file) {
        return Uploads.uploadFile(client, url(), file).bodyToMono(String.class).block(AWAIT_TIMEOUT);
    }

    private static ClientHttpConnector recordBufferSizes(List<Integer> sizes) {
        ClientHttpConnector connector = new ReactorClientHttpConnector();
        return (method, url, writer) -> connector.connect(
                method,
                url,
                request -> writer.apply(new ClientHttpRequestDecorator(request) {
                    @Override
                    public Mono<Void> writeWith(Publisher<? extends DataBuffer> body) {
                        return super.writeWith(Flux.from(body).doOnNext(part -> sizes.add(part.readableByteCount())));
                    }
                }));
    }

    private @Nullable String put(WebClient.Builder client, BodyInserter<?, ? super ClientHttpRequest> body) {
        busy.set(true);
        return client.build()
                .put()
                .uri(url())
                .body(body)
                .exchangeToMono(response -> response.bodyToMono(String.class)
                        .map(text -> response.statusCode().value() + " " + text))
                .block(AWAIT_TIMEOUT);
    }

    @ParameterizedTest
    @CsvSource({
        "GATEWAY, text/plain",
        "GATEWAY, application/x-www-form-urlencoded",
        "GATEWAY_MVC, text/plain",
        "GATEWAY_MVC, application/x-www-form-urlencoded",
        "GATEWAY_MVC, multipart/form-data; boundary=x"
    })
    void gatewayDoesNotReplayForwardedUpload(ClientKind kind, String type) throws Exception {
        awaitInstances(kind);
        TestedClient client = apps.client(kind);

        busy.set(true);
        assertThat(client.send("POST", files.service(), "/", Map.of("Content-Type", type), "name=" + CONTENT))
                .isEqualTo(new Reply(429, "busy"));
        assertThat(client.send("POST", files.service(), "/", Map.of("Content-Type", type), "name=" + CONTENT))
                .isEqualTo(new Reply(200, "whole"));
    }

    private URI url() {
        return URI.create("http://" + files.service() + "/");
    }

    private static InputStream stream() {
        return new ByteArrayInputStream(CONTENT.getBytes(UTF_8));
    }

    private static DataBuffer buffer() {
        return new NettyDataBufferFactory(ByteBufAllocator.DEFAULT).wrap(CONTENT.getBytes(UTF_8));
    }

    private static Flux<DataBuffer> buffers() {
        InputStream in = stream();
        return DataBufferUtils.readInputStream(() -> in, new NettyDataBufferFactory(ByteBufAllocator.DEFAULT), 1_000);
    }

    private static InputStreamResource file() {
        return new InputStreamResource(stream()) {
            @Override
            public String getFilename() {
                return "file";
            }

            @Override
            public long contentLength() {
                return CONTENT.length();
            }
        };
    }

    private static MultiValueMap<String, Object> parts(Object value) {
        return MultiValueMap.fromSingleValue(Map.of("name", value));
    }
}
