package io.rollcall.spring.http;

import org.jspecify.annotations.Nullable;
import org.springframework.stereotype.Service;
import org.springframework.web.client.RestClient;

/** A client of another service, like the one in docs/integrations/spring-clients.md. */
@Service
class Users {
    private final RestClient http;

    Users(@RollcallBalanced RestClient.Builder builder) {
        http = builder.baseUrl("http://user-service").build();
    }

    @Nullable
    String find(String id) {
        return http.get().uri("/users/{id}", id).retrieve().body(String.class);
    }
}
