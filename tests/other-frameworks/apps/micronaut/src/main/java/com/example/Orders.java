package com.example;

import io.micronaut.http.annotation.Controller;
import io.micronaut.http.annotation.Get;
import io.micronaut.http.client.annotation.Client;
import io.micronaut.scheduling.TaskExecutors;
import io.micronaut.scheduling.annotation.ExecuteOn;
import io.micronaut.serde.annotation.Serdeable;
import jakarta.inject.Inject;
import reactor.core.publisher.Mono;

@Controller("/orders")
class Orders {
    @Serdeable
    record User(String name) {}

    @Client("http://user-service")
    interface Users {
        @Get("/users/{id}") User find(int id);
        @Get("/users/{id}") Mono<User> findLater(int id);
    }

    @Inject Users users;

    @Get @ExecuteOn(TaskExecutors.BLOCKING)
    String get() {
        return users.find(42).name();
    }

    @Get("/reactive")
    Mono<String> getLater() {
        return users.findLater(42).map(User::name);
    }
}
