package com.example.gateway;

import io.rollcall.spring.http.RollcallBalanced;
import java.io.ByteArrayInputStream;
import java.net.http.HttpClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.springframework.context.annotation.Profile;
import org.springframework.core.io.ByteArrayResource;
import org.springframework.core.io.InputStreamResource;
import org.springframework.http.MediaType;
import org.springframework.http.client.JdkClientHttpRequestFactory;
import org.springframework.util.MultiValueMap;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.client.RestClient;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/** Sends the same request with the JDK's client, and with the two built-in clients that replace it. */
@RestController
@Profile("latency")
class LatencyController {
    private static final Duration TURN_DURATION = Duration.ofMillis(500);

    private final RestClient plainClient;
    private final RestClient builtInClient;
    private final RestClient javaClient;

    /** The request to send, and the URLs of one server with and without Rollcall. */
    record Turn(String kind, int bytes, String instanceUrl, String serviceUrl) {}

    /** The latency of one call with each client. */
    record Sample(long plainNanos, long restClientNanos, long javaClientNanos) {}

    LatencyController(
            RestClient.Builder plain,
            @RollcallBalanced RestClient.Builder builtIn,
            @RollcallBalanced HttpClient javaHttpClient) {
        this.plainClient = plain.requestFactory(new JdkClientHttpRequestFactory()).build();
        this.builtInClient = builtIn.build();
        this.javaClient = plain.requestFactory(new JdkClientHttpRequestFactory(javaHttpClient)).build();
    }

    @GetMapping("/latencies")
    Mono<List<Sample>> latencies(Turn turn) {
        return Mono.fromCallable(() -> runTurn(turn)).subscribeOn(Schedulers.boundedElastic());
    }

    private List<Sample> runTurn(Turn turn) {
        List<Sample> samples = new ArrayList<>();
        long startNanos = System.nanoTime();
        while (System.nanoTime() - startNanos < TURN_DURATION.toNanos()) {
            samples.add(new Sample(
                    timeCall(plainClient, turn.instanceUrl(), turn),
                    timeCall(builtInClient, turn.serviceUrl(), turn),
                    timeCall(javaClient, turn.serviceUrl(), turn)));
        }
        return samples;
    }

    private static long timeCall(RestClient client, String url, Turn turn) {
        byte[] bytes = new byte[turn.bytes()];
        RestClient.RequestBodySpec post = client.post().uri(url);
        RestClient.RequestHeadersSpec<?> request = switch (turn.kind()) {
            case "get" -> client.get().uri(url);
            case "form" -> post.body(MultiValueMap.fromSingleValue(Map.of("file", new ByteArrayResource(bytes))));
            case "stream" -> post.body(new InputStreamResource(new ByteArrayInputStream(bytes)));
            case "json" -> post.contentType(MediaType.APPLICATION_JSON).body(Map.of("name", "x".repeat(turn.bytes())));
            default -> throw new IllegalArgumentException(
                    "kind: " + turn.kind() + " (expected: get, form, stream or json)");
        };
        long startNanos = System.nanoTime();
        request.retrieve().body(String.class);
        return System.nanoTime() - startNanos;
    }
}
