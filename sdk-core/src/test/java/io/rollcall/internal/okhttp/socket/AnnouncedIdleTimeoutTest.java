package io.rollcall.internal.okhttp.socket;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.internal.okhttp.CallRuntime;
import io.rollcall.internal.okhttp.TestedService;
import io.rollcall.testing.HttpInstance;
import io.rollcall.testing.VirtualScheduler;
import java.io.IOException;
import java.time.Duration;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AnnouncedIdleTimeoutTest {
    private final VirtualScheduler time = new VirtualScheduler();

    @AutoClose
    private final TestedService users = TestedService.on(CallRuntime.virtual(time), policy -> policy);

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            timeout=5                     | 3900 | 1
            timeout=5                     | 4100 | 2
            max=100, Timeout = "5"        | 4100 | 2
            timeout=1, max=100            |  700 | 1
            timeout=1, max=100            |  800 | 2
            max=1                         | 9000 | 1
            timeout=0                     | 9000 | 1
            timeout=-1                    | 9000 | 1
            timeout=99999999999999999999  | 9000 | 1
            """)
    void avoidsConnectionThatServerIsAboutToClose(String header, long idleMillis, int connections) throws IOException {
        HttpInstance instance = users.start(200, "Keep-Alive", header);

        users.fetchBody(TestedService.post("first"));
        time.advance(Duration.ofMillis(idleMillis));
        users.fetchBody(TestedService.post("second"));

        assertThat(instance.connectionCount()).isEqualTo(connections);
        assertThat(users.attempts).hasSize(2);
    }

    @Test
    void slowResponseIsNoIdleTime() throws IOException {
        HttpInstance instance = users.start(exchange -> {
            time.advance(Duration.ofSeconds(3));
            exchange.getResponseHeaders().set("Keep-Alive", "timeout=1");
            HttpInstance.sendResponse(exchange, 200, "stored");
        });

        for (int i = 0; i < 3; i++) {
            assertThat(users.fetchBody(TestedService.post("order"))).isEqualTo("stored");
        }

        assertThat(instance.connectionCount()).isOne();
    }
}
