package io.rollcall;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.mock.MockRegistry;
import java.io.IOException;
import java.time.Duration;
import okhttp3.Request;
import okhttp3.Response;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests Nacos' {@code group@@service} in a URL, where a parser takes the group for a user name. */
class GroupInUrlTest {
    @ParameterizedTest
    @CsvSource({"http://PAY@@bill/, PAY@@bill", "http://user@bill/, bill", "http://user:pass@@bill/, bill"})
    void callsServiceOfThatGroup(String url, String service) throws IOException {
        try (MockRegistry registry = MockRegistry.start();
                Rollcall rollcall = Rollcall.builder()
                        .registry(registry.uri().toString())
                        .lookupTimeout(Duration.ofMinutes(1))
                        .build()) {
            registry.upstream(service).instances(1).start();

            try (Response response = rollcall.httpClient()
                    .newCall(new Request.Builder().url(url).build())
                    .execute()) {
                assertThat(response.code()).isEqualTo(200);
            }
        }
    }
}
