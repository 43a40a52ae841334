package io.rollcall.docs.guide;

import io.rollcall.spring.http.RollcallBalanced;
import org.springframework.stereotype.Service;
import org.springframework.web.client.RestClient;

/** The client that the guide tests with {@code @RestClientTest}. */
@Service
public class Orders {
    private final RestClient http;

    Orders(@RollcallBalanced RestClient.Builder builder) {
        http = builder.build();
    }

    public String find(String id) {
        return http.get().uri("http://order-service/orders/{id}", id).retrieve().body(String.class);
    }
}
