package com.example.gateway;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.springframework.cloud.client.loadbalancer.LoadBalanced;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.client.RestClient;
import org.springframework.web.reactive.function.client.WebClient;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/** Calls user-service by itself, with each of Spring's clients. */
@RestController
class CallController {
    private static final String URL = "http://user-service/users/7";

    private final Map<String, Supplier<String>> clients;

    CallController(@LoadBalanced RestClient.Builder rest, @LoadBalanced WebClient.Builder web, FeignUsers feign) {
        RestClient restClient = rest.build();
        WebClient webClient = web.build();
        this.clients = Map.of(
                "RestClient", () -> restClient.get().uri(URL).retrieve().body(String.class),
                "WebClient", () -> webClient.get().uri(URL).retrieve().bodyToMono(String.class).block(),
                "Feign", feign::user);
    }

    /** Makes {@code count} sequential calls, and returns their latencies in nanoseconds. */
    @GetMapping("/calls/{client}")
    Mono<List<Long>> calls(@PathVariable String client, @RequestParam int count) {
        return Mono.fromCallable(() -> calls(clients.get(client), count)).subscribeOn(Schedulers.boundedElastic());
    }

    private static List<Long> calls(Supplier<String> client, int count) {
        List<Long> nanos = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            long start = System.nanoTime();
            client.get();
            nanos.add(System.nanoTime() - start);
        }
        return nanos;
    }
}
