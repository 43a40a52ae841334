package io.rollcall.internal.okhttp.attempt;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.internal.okhttp.TestedService;
import java.io.IOException;
import okhttp3.Response;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** OkHttp 5 may give the connection of a response that was dropped unread to another call. */
class UnclosedResponseTest {
    private final TestedService users = TestedService.onRealTime();

    @AfterEach
    void end() {
        users.close();
    }

    @Test
    @DisplayName("F87 the rest of a response that was never closed is not read as the response to another call")
    void itsRestIsNobodyElsesResponse() throws IOException {
        users.start();

        for (int collections = 0; collections < 25; collections++) {
            for (int dropped = 0; dropped < 10; dropped++) {
                Response ignored = users.call(TestedService.request().build());
            }
            System.gc();
            for (int calls = 0; calls < 10; calls++) {
                try (Response response = users.call(TestedService.request().build())) {
                    assertThat(response.body().string()).isEqualTo("u-1");
                }
            }
        }
    }
}
