package com.example.startup;

import io.rollcall.spring.http.RollcallBalanced;
import org.jspecify.annotations.NullMarked;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.client.RestClient;

/** Calls the user service with Rollcall's built-in client. */
@NullMarked
@SpringBootApplication
@RestController
public class RollcallApplication {
    private final RestClient client;

    RollcallApplication(@RollcallBalanced RestClient.Builder builder) {
        client = builder.baseUrl("http://user-service").build();
    }

    public static void main(String[] args) {
        SpringApplication.run(RollcallApplication.class, args);
    }

    @GetMapping("/orders/7")
    String getOrder() {
        return "an order of " + client.get().uri("/users/42").retrieve().body(String.class);
    }
}
