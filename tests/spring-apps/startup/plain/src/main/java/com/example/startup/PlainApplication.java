package com.example.startup;

import org.jspecify.annotations.NullMarked;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.client.RestClient;

/** Calls the user service at a fixed URL. */
@NullMarked
@SpringBootApplication
@RestController
public class PlainApplication {
    private final RestClient client;

    PlainApplication(RestClient.Builder builder, @Value("${users.url}") String url) {
        client = builder.baseUrl(url).build();
    }

    public static void main(String[] args) {
        SpringApplication.run(PlainApplication.class, args);
    }

    @GetMapping("/orders/7")
    String getOrder() {
        return "an order of " + client.get().uri("/users/42").retrieve().body(String.class);
    }
}
