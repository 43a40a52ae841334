package io.rollcall.internal.okhttp.request;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.Headers;
import io.rollcall.internal.jdkclient.BalancedHttpClient;
import io.rollcall.internal.okhttp.TestedService;
import io.rollcall.testing.HttpInstance;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import okhttp3.Request;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

class RequestHeadersTest {
    @AutoClose
    private final TestedService users = TestedService.onRealTime();

    private final HttpInstance instance = users.start();

    @Test
    void hostIsInstancesAddressOnlyForNameWithUnderscore() throws IOException {
        users.fetchBody(new Request.Builder().url("http://order_service/").build());
        users.fetchBody(new Request.Builder().url("http://order-service/").build());

        assertThat(instance.requests())
                .map(request -> request.getRequestHeaders().getFirst("Host"))
                .containsExactly(instance.instance().build().authority(), "order-service");
    }

    @Test
    void keepsHostThatCallerSetForNameWithUnderscore() throws IOException {
        users.fetchBody(new Request.Builder()
                .url("http://order_service/")
                .header("Host", "orders.example.org")
                .build());

        assertThat(instance.requests().get(0).getRequestHeaders().getFirst("Host"))
                .isEqualTo("orders.example.org");
    }

    @Test
    void keepsCredentialsIfInstanceRedirectsToAddressInHostHeader() throws IOException {
        try (TestedService orders = TestedService.onRealTime()) {
            orders.start(exchange -> {
                Headers headers = exchange.getRequestHeaders();
                exchange.getResponseHeaders().set("Location", "http://" + headers.getFirst("Host") + "/new");
                int status = exchange.getRequestURI().getPath().equals("/new") ? 200 : 307;
                HttpInstance.sendResponse(exchange, status, String.valueOf(headers.getFirst("Authorization")));
            });
            Request request = new Request.Builder()
                    .url("http://order_service/old")
                    .header("Authorization", "Bearer token")
                    .build();

            assertThat(orders.fetchBody(request)).isEqualTo("Bearer token");
        }
    }

    @Test
    void jdkClientSendsQuestionMarkForCharacterOutsideAscii() throws Exception {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://users/"))
                .header("X-Name", "Ren\u00e9e")
                .build();

        BalancedHttpClient.wrap(users.client()).send(request, BodyHandlers.discarding());

        assertThat(instance.requests().get(0).getRequestHeaders().getFirst("X-Name"))
                .isEqualTo("Ren?e");
    }
}
