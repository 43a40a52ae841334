package com.example.orders;

import static com.github.tomakehurst.wiremock.client.WireMock.*;
import static org.assertj.core.api.Assertions.*;

import com.github.tomakehurst.wiremock.junit5.WireMockRuntimeInfo;
import com.github.tomakehurst.wiremock.junit5.WireMockTest;
import io.rollcall.Rollcall;
import io.rollcall.mock.MockRegistry;
import io.rollcall.mock.junit.WithMockRegistry;
import okhttp3.Request;
import okhttp3.Response;
import org.junit.jupiter.api.Test;

@WireMockTest
@WithMockRegistry
class UserServiceTest {
    @Test
    void readsUser(WireMockRuntimeInfo users, MockRegistry registry) throws Exception {
        registry.add("user-service", users.getHttpBaseUrl());
        stubFor(get("/users/42").willReturn(okJson("{\"name\":\"Ada\"}")));

        Request request =
                new Request.Builder().url("http://user-service/users/42").build();
        try (Rollcall rollcall = Rollcall.connect(registry.uri());
                Response response = rollcall.httpClient().newCall(request).execute()) {
            assertThat(response.body().string()).contains("Ada");
        }
    }
}
