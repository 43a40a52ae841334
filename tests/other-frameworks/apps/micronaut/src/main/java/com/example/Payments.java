package com.example;

import io.micronaut.http.MediaType;
import io.micronaut.http.annotation.Body;
import io.micronaut.http.annotation.Controller;
import io.micronaut.http.annotation.Post;
import java.time.Duration;
import reactor.core.publisher.Mono;

/** Takes the POSTs that a rolling deployment must not lose. */
@Controller("/payments")
class Payments {
    @Post(processes = MediaType.TEXT_PLAIN)
    Mono<String> pay(@Body String order) {
        // The delay keeps requests in progress when the shutdown starts.
        return Mono.just("paid " + order).delayElement(Duration.ofMillis(100));
    }
}
