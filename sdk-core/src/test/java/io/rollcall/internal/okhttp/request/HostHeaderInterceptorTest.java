package io.rollcall.internal.okhttp.request;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.model.ServiceInstance;
import java.io.IOException;
import okhttp3.OkHttpClient;
import okhttp3.Protocol;
import okhttp3.Request;
import okhttp3.Response;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HostHeaderInterceptorTest {

    @ParameterizedTest
    @CsvSource({
        "http://llama/v1, llama, 10.0.0.1:8000",
        "http://llama:8080/v1, llama:8080, 10.0.0.1:8000",
        "http://llama/v1, llama.example.org, llama.example.org",
        "https://llama/v1, llama, llama",
    })
    void replacesServiceNameOnlyWithoutTls(String url, String host, String expectedHost) throws IOException {
        ServiceInstance instance =
                ServiceInstance.named("llama").host("10.0.0.1").port(8000).build();
        Request request = new Request.Builder()
                .url(url)
                .header("Host", host)
                .tag(ServiceInstance.class, instance)
                .build();
        OkHttpClient client = new OkHttpClient.Builder()
                .addInterceptor(new HostHeaderInterceptor())
                .addInterceptor(chain -> new Response.Builder()
                        .request(chain.request())
                        .protocol(Protocol.HTTP_1_1)
                        .code(200)
                        .message("")
                        .build())
                .build();

        try (Response response = client.newCall(request).execute()) {
            assertThat(response.request().header("Host")).isEqualTo(expectedHost);
        }
    }
}
