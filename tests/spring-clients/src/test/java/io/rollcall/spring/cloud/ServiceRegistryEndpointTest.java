package io.rollcall.spring.cloud;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rollcall.mock.MockRegistry;
import io.rollcall.mock.instance.RegisteredStatus;
import io.rollcall.spring.TestApplication;
import java.io.IOException;
import okhttp3.MediaType;
import okhttp3.OkHttpClient;
import okhttp3.Request;
import okhttp3.RequestBody;
import okhttp3.Response;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.context.ConfigurableApplicationContext;

/** Spring Cloud's {@code /actuator/serviceregistry} in a whole application. */
class ServiceRegistryEndpointTest {

    private final OkHttpClient http = new OkHttpClient();

    @Test
    void readsAndSetsTheStatus() throws IOException {
        try (MockRegistry registry = MockRegistry.start();
                ConfigurableApplicationContext app = TestApplication.start(
                        "order-service",
                        registry.uri(),
                        "management.endpoints.web.exposure.include=serviceregistry",
                        "management.endpoint.serviceregistry.access=unrestricted")) {
            String url = "http://127.0.0.1:" + TestApplication.port(app) + "/actuator/serviceregistry";
            assertThat(send(new Request.Builder().url(url).build())).isEqualTo("{\"status\":\"UP\"}");

            RequestBody body = RequestBody.create("{\"status\": \"DOWN\"}", MediaType.get("application/json"));
            send(new Request.Builder().url(url).post(body).build());

            await().until(() -> registry.instances("order-service").stream()
                    .allMatch(instance -> instance.status() == RegisteredStatus.DOWN));
            assertThat(send(new Request.Builder().url(url).build())).isEqualTo("{\"status\":\"DOWN\"}");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"server.port=0", "management.server.port=0"})
    void rejectsInvalidStatusAsClientError(String port) throws IOException {
        try (MockRegistry registry = MockRegistry.start();
                ConfigurableApplicationContext app = TestApplication.start(
                        "order-service",
                        registry.uri(),
                        port,
                        "management.endpoints.web.exposure.include=serviceregistry",
                        "management.endpoint.serviceregistry.access=unrestricted")) {
            String actuatorPort = app.getEnvironment()
                    .getProperty("local.management.port", String.valueOf(TestApplication.port(app)));
            RequestBody invalidBody = RequestBody.create("{\"status\": \"SLEEPY\"}", MediaType.get("application/json"));
            Request request = new Request.Builder()
                    .url("http://127.0.0.1:" + actuatorPort + "/actuator/serviceregistry")
                    .post(invalidBody)
                    .build();

            try (Response response = http.newCall(request).execute()) {
                assertThat(response.code()).isEqualTo(400);
            }
        }
    }

    private String send(Request request) throws IOException {
        try (Response response = http.newCall(request).execute()) {
            assertThat(response.isSuccessful()).as(response.toString()).isTrue();
            return response.body().string();
        }
    }
}
