package io.rollcall.spring.internal.call;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.rollcall.Rollcall;
import io.rollcall.call.CallRequest;
import io.rollcall.loadbalancer.policy.RetryPolicy;
import io.rollcall.testing.HttpInstance;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.parallel.Isolated;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.http.HttpMethod;
import org.springframework.http.HttpRequest;
import org.springframework.http.client.ClientHttpRequestFactory;
import org.springframework.http.client.SimpleClientHttpRequestFactory;

@Isolated
@ExtendWith(OutputCaptureExtension.class)
class AttemptInterrupterTest {
    private final Rollcall rollcall = Rollcall.builder()
            .registry("static:interrupted=127.0.0.1:1")
            .service(
                    "interrupted",
                    policy -> policy.attemptTimeout(Duration.ofMillis(20)).retry(RetryPolicy.off()))
            .build();

    @AfterEach
    void stop() {
        rollcall.close();
    }

    @Test
    void interruptBecomesTimeoutAndIsCleared() {
        assertThatThrownBy(() -> call(() -> {
                    try {
                        new CountDownLatch(1).await();
                        return "never";
                    } catch (InterruptedException e) {
                        Thread.currentThread().interrupt(); // Spring's request factories do the same.
                        throw new IOException(e);
                    }
                }))
                .isInstanceOf(SocketTimeoutException.class);
        assertThat(Thread.interrupted()).isFalse();
    }

    @Test
    void libraryThatIgnoresInterruptReturnsLateResponseAndWarnsOnce(CapturedOutput log) throws IOException {
        AttemptInterrupter.Exchange<String> deaf = () -> CompletableFuture.supplyAsync(() -> {
                    await().pollDelay(Duration.ofMillis(400)).until(() -> true);
                    return "late";
                })
                .join();

        await().atMost(Duration.ofSeconds(60)).pollInSameThread().untilAsserted(() -> {
            assertThat(call(deaf)).isEqualTo("late");
            assertThat(log.getAll()).contains("spring.http.clients.read-timeout", "not to new RestTemplate()");
        });
        call(deaf);

        assertThat(Thread.interrupted()).isFalse();
        assertThat(log.getAll()).containsOnlyOnce("A call to interrupted exceeded its timeout");
    }

    @Test
    void warnsIfHttpUrlConnectionWaitsTooLongAfterUpload(CapturedOutput log) throws IOException {
        try (HttpInstance slow = HttpInstance.start("uploads", "u-1", exchange -> {
                    await().pollDelay(Duration.ofMillis(500)).until(() -> true);
                    HttpInstance.answer(exchange, 200, "late");
                });
                Rollcall caller = Rollcall.builder()
                        .registry("static:uploads=" + slow.instance().build().authority())
                        .service("uploads", policy -> policy.attemptTimeout(Duration.ofMillis(200)))
                        .build()) {
            ClientHttpRequestFactory library = new SimpleClientHttpRequestFactory();
            HttpRequest post = library.createRequest(URI.create("http://uploads/"), HttpMethod.POST);

            await().atMost(Duration.ofSeconds(60)).pollInSameThread().untilAsserted(() -> {
                RestExchange.execute(
                                BalancedService.of(caller.service("uploads")),
                                post,
                                () -> true,
                                (request, attempt) -> AttemptInterrupter.send(
                                        attempt,
                                        () -> RequestContent.of(new byte[1]).send(library, request, attempt)))
                        .close();
                assertThat(log.getAll()).contains("A call to uploads exceeded its timeout");
            });
        }
    }

    private String call(AttemptInterrupter.Exchange<String> exchange) throws IOException {
        return rollcall.service("interrupted").call(CallRequest.http("GET", "/"), attempt -> {
            SpringAttempt own = new SpringAttempt(attempt, AttemptListener.NONE);
            String reply = AttemptInterrupter.run(own, exchange);
            own.close();
            return reply;
        });
    }
}
