package com.example.orders;

import io.rollcall.spring.http.RollcallBalanced;
import org.springframework.stereotype.Service;
import org.springframework.web.client.RestClient;

@Service
class Orders {
    private final RestClient http;

    Orders(@RollcallBalanced RestClient.Builder builder) {
        http = builder.build();
    }

    String buyer(String id) {
        return http.get().uri("http://user-service/users/{id}", id)
                .retrieve().body(String.class);
    }

    void reserve(String item) {
        http.post().uri("http://stock-service/reservations").body(item)
                .retrieve().toBodilessEntity();
    }
}
