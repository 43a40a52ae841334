package io.rollcall.spring.internal.call;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.CookieHandler;
import java.net.CookieManager;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import org.springframework.http.client.ClientHttpRequest;
import org.springframework.http.client.ClientHttpResponse;
import org.springframework.http.client.SimpleClientHttpRequestFactory;
import org.springframework.mock.http.client.MockClientHttpRequest;
import org.springframework.mock.http.client.MockClientHttpResponse;

@Isolated("changes the JVM's cookie handler, and occupies the shared threads")
class DetachedExchangeTest {
    @Test
    void staysOnCallersThreadIfApplicationCodeWouldRun() {
        assertThat(DetachedExchange.supports(new SimpleClientHttpRequestFactory()))
                .isTrue();
        assertThat(DetachedExchange.supports(new SimpleClientHttpRequestFactory() {}))
                .isFalse();

        CookieHandler.setDefault(new CookieManager());
        try {
            assertThat(DetachedExchange.supports(new SimpleClientHttpRequestFactory()))
                    .isFalse();
        } finally {
            CookieHandler.setDefault(null);
        }
    }

    @Test
    void returnsLateResponseOnceAllThreadsAreAbandoned() throws IOException {
        Thread caller = Thread.currentThread();
        CompletableFuture<Void> thaw = new CompletableFuture<>();
        ClientHttpResponse response = new MockClientHttpResponse();
        AtomicInteger abandoned = new AtomicInteger();
        try {
            for (int i = 0; i < 256; i++) {
                ClientHttpRequest request = frozenForOtherThreads(caller, thaw, response);
                try {
                    DetachedExchange.execute(request, Duration.ZERO, abandoned::incrementAndGet);
                } catch (IOException timeout) {
                    // The request now occupies a thread.
                }
            }
            assertThat(abandoned).as("earlier tests may still occupy threads").hasValueBetween(200, 256);

            ClientHttpRequest request = frozenForOtherThreads(caller, thaw, response);
            assertThat(DetachedExchange.execute(request, Duration.ZERO, () -> {}))
                    .isSameAs(response);
        } finally {
            thaw.complete(null);
        }
    }

    private static ClientHttpRequest frozenForOtherThreads(
            Thread caller, CompletableFuture<Void> thaw, ClientHttpResponse response) {
        return new MockClientHttpRequest() {
            @Override
            protected ClientHttpResponse executeInternal() {
                if (Thread.currentThread() != caller) {
                    thaw.join();
                }
                return response;
            }
        };
    }
}
