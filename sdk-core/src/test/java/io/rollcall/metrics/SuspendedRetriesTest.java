package io.rollcall.metrics;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.rollcall.Rollcall;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.SocketTimeoutException;
import java.time.Duration;
import okhttp3.OkHttpClient;
import okhttp3.Request;
import org.junit.jupiter.api.Test;

class SuspendedRetriesTest {
    private final SimpleMeterRegistry meters = new SimpleMeterRegistry();

    @Test
    void countsRetriesThatAreThrottledAfterReadTimeouts() throws IOException {
        try (ServerSocket first = startUnresponsiveServer();
                ServerSocket second = startUnresponsiveServer();
                Rollcall rollcall = Rollcall.builder()
                        .registry("static:users=127.0.0.1:" + first.getLocalPort() + ",127.0.0.1:"
                                + second.getLocalPort())
                        .listener(RollcallMetrics.of(meters))
                        .build()) {
            OkHttpClient client = rollcall.httpClient()
                    .newBuilder()
                    .readTimeout(Duration.ofMillis(20))
                    .build();
            Request request = new Request.Builder().url("http://users/").build();
            for (int i = 0; i < 2; i++) {
                assertThatThrownBy(client.newCall(request)::execute).hasMessageContaining("no other instance");
            }

            assertThatThrownBy(client.newCall(request)::execute)
                    .isInstanceOf(SocketTimeoutException.class)
                    .hasMessageContaining("retries are suspended");
            assertThat(meters.get("rollcall.client.retries.suspended")
                            .tags("service", "users", "limit", "throttle")
                            .counter()
                            .count())
                    .isEqualTo(1);
        }
    }

    private static ServerSocket startUnresponsiveServer() throws IOException {
        return new ServerSocket(0, 50, InetAddress.getByName("127.0.0.1"));
    }
}
