package com.example;

import io.rollcall.Rollcall;
import java.io.IOException;
import okhttp3.Request;
import okhttp3.Response;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;

/** Responds with the status that an instance of user-service returns. */
@SpringBootApplication
@RestController
public class OrderService {
    private final Rollcall rollcall;

    OrderService(Rollcall rollcall) {
        this.rollcall = rollcall;
    }

    public static void main(String[] args) {
        SpringApplication.run(OrderService.class, args);
    }

    @GetMapping("/orders/7")
    String order() throws IOException {
        Request request = new Request.Builder().url("http://user-service/users/42").build();
        try (Response response = rollcall.httpClient().newCall(request).execute()) {
            return response.code() + " from user-service";
        }
    }
}
