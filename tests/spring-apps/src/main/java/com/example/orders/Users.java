package com.example.orders;

import io.rollcall.Rollcall;
import java.io.IOException;
import okhttp3.OkHttpClient;
import okhttp3.Request;
import okhttp3.Response;
import org.springframework.stereotype.Service;

/** As docs/integrations/spring.md shows it. */
@Service
class Users {
    private final OkHttpClient http;

    Users(Rollcall rollcall) {
        this.http = rollcall.httpClient();
    }

    String find(String id) throws IOException {
        Request request =
                new Request.Builder().url("http://user-service/users/" + id).build();
        try (Response response = http.newCall(request).execute()) {
            return response.body().string();
        }
    }
}
