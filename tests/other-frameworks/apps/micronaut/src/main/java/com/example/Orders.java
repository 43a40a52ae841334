package com.example;

import io.micronaut.http.annotation.Controller;
import io.micronaut.http.annotation.Get;
import io.micronaut.http.client.annotation.Client;
import io.micronaut.scheduling.TaskExecutors;
import io.micronaut.scheduling.annotation.ExecuteOn;
import io.micronaut.serde.annotation.Serdeable;
import io.rollcall.call.CallRequest;
import jakarta.inject.Inject;
import java.io.IOException;
import reactor.core.publisher.Mono;

@Controller("/orders")
class Orders {
    @Serdeable
    record User(String name) {}

    // The parameter url replaces this address in each call.
    @Client("http://localhost")
    interface Users {
        @Get("{+url}/users/{id}") User find(String url, int id);
        @Get("{+url}/users/{id}") Mono<User> findLater(String url, int id);
    }

    @Inject Calls calls;
    @Inject Users users;

    @Get @ExecuteOn(TaskExecutors.BLOCKING)
    String get() throws IOException {
        CallRequest request = CallRequest.http("GET", "/users/42");
        return calls.call("user-service", request, url -> users.find(url, 42)).name();
    }

    @Get("/reactive")
    Mono<String> getLater() {
        CallRequest request = CallRequest.http("GET", "/users/42");
        return calls.mono("user-service", request, url -> users.findLater(url, 42))
                .map(User::name);
    }
}
