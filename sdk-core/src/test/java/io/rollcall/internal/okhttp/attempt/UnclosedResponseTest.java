package io.rollcall.internal.okhttp.attempt;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.internal.okhttp.TestedService;
import java.io.IOException;
import java.util.logging.Logger;
import okhttp3.OkHttpClient;
import okhttp3.Request;
import okhttp3.Response;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** OkHttp 5 may reuse the connection of a leaked, unread response for another call. */
class UnclosedResponseTest {
    private static final String URL = "http://leaked-on-purpose/";
    private static final Request REQUEST = new Request.Builder().url(URL).build();
    private static final Logger OKHTTP_LOG = Logger.getLogger(OkHttpClient.class.getName());

    @AutoClose
    private final TestedService users = TestedService.onRealTime();

    /** The filter stays in place, because OkHttp may report the deliberate leaks after the test has ended. */
    @BeforeAll
    static void hideLeakWarnings() {
        OKHTTP_LOG.setFilter(entry -> !String.valueOf(entry.getMessage()).contains(URL));
    }

    /**
     * Fault: An application does not close a response, and another call reads the remaining bytes as its own response
     * (okhttp#9240).
     */
    @Test
    @Tag("extended")
    void leakedBodyDoesNotReachOtherCalls() throws IOException {
        users.start();

        for (int collections = 0; collections < 25; collections++) {
            for (int leaks = 0; leaks < 10; leaks++) {
                Response ignored = users.call(REQUEST);
            }
            System.gc();
            for (int calls = 0; calls < 10; calls++) {
                try (Response response = users.call(REQUEST)) {
                    assertThat(response.body().string()).isEqualTo("u-1");
                }
            }
        }
    }
}
