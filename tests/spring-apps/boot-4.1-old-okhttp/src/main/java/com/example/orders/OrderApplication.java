package com.example.orders;

import io.rollcall.IncompatibleLibraryException;
import io.rollcall.Rollcall;
import io.rollcall.spring.http.RollcallBalanced;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.client.RestClient;

@SpringBootApplication
public class OrderApplication {
    public static void main(String[] args) {
        SpringApplication.run(OrderApplication.class, args);
    }

    @RestController
    static class OrderController {
        private final RestClient users;
        private final Rollcall rollcall;

        OrderController(@RollcallBalanced RestClient.Builder balanced, Rollcall rollcall) {
            this.users = balanced.baseUrl("http://user-service").build();
            this.rollcall = rollcall;
        }

        @GetMapping("/orders/{user}")
        String order(@PathVariable String user) {
            return "an order of "
                    + users.get().uri("/users/{user}", user).retrieve().body(String.class);
        }

        /** Returns the error that the built-in client reports for this OkHttp version. */
        @GetMapping("/own-client")
        String ownClient() {
            try {
                return "is there: " + rollcall.httpClient();
            } catch (IncompatibleLibraryException e) {
                return String.valueOf(e.getMessage());
            }
        }
    }
}
