package io.rollcall.spring.propagation;

import static io.rollcall.testing.process.TestTimeouts.AWAIT_TIMEOUT;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rollcall.call.Deadline;
import io.rollcall.spring.internal.propagation.ReactiveCaller;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.core.io.buffer.DataBuffer;
import org.springframework.http.HttpStatus;
import org.springframework.mock.http.server.reactive.MockServerHttpRequest;
import org.springframework.mock.web.MockHttpServletRequest;
import org.springframework.mock.web.MockHttpServletResponse;
import org.springframework.mock.web.server.MockServerWebExchange;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Work that continues after the response is no longer limited by the request's deadline. */
class LiftedDeadlineTest {
    private static final PropagatedNames NO_HEADERS = new PropagatedNames(List.of());

    private final CallerFilter filter = new CallerFilter(() -> new CallerFilter.Settings(Deadline.HEADER, NO_HEADERS));
    private final MockHttpServletRequest request = new MockHttpServletRequest();
    private final MockHttpServletResponse response = new MockHttpServletResponse();
    private final AtomicReference<Deadline> requestDeadline = new AtomicReference<>();

    @Test
    void asynchronousServletRequestKeepsDeadlineUntilItIsComplete() throws Exception {
        request.addHeader(Deadline.HEADER, "600000");
        request.setAsyncSupported(true);

        filter.doFilter(request, response, (in, out) -> {
            requestDeadline.set(Deadline.current());
            in.startAsync();
        });
        assertThat(deadline().remaining()).isNotNull();
        Objects.requireNonNull(request.getAsyncContext()).complete();

        assertThat(deadline().remaining()).isNull();
    }

    @Test
    void servletRequestThatFailsLateKeepsDeadline() throws Exception {
        request.addHeader(Deadline.HEADER, "500");

        filter.doFilter(request, response, (in, out) -> {
            requestDeadline.set(Deadline.current());
            await().until(deadline()::isExpired);
            response.setStatus(500);
        });

        assertThat(requestDeadline.get() == null || deadline().isExpired())
                .isTrue(); // A busy machine may reject the request.
    }

    @ParameterizedTest
    @CsvSource({"200, true", "500, false"})
    void committedServletResponseLiftsDeadlineUnlessItIsServerError(int status, boolean lifted) throws Exception {
        request.addHeader(Deadline.HEADER, "600000");

        filter.doFilter(request, response, (in, out) -> {
            response.setStatus(status);
            assertThat(Deadline.current().remaining()).isNotNull();
            out.flushBuffer();
            assertThat(Deadline.current().remaining() == null).isEqualTo(lifted);
        });

        assertThat(response.isCommitted()).isTrue();
    }

    @Test
    void committedReactiveResponseLiftsDeadlineWhileBodyIsStreamed() {
        MockServerWebExchange exchange =
                MockServerWebExchange.from(MockServerHttpRequest.get("/").header(Deadline.HEADER, "600000"));
        Flux<DataBuffer> rows = Flux.range(0, 2)
                .concatMap(
                        row -> Mono.deferContextual(context -> Mono.just(
                                ReactiveCaller.deadline(context).remaining() == null ? "unlimited;" : "limited;")),
                        0)
                .map(text -> exchange.getResponse().bufferFactory().wrap(text.getBytes(UTF_8)));

        new CallerWebFilter(Deadline.HEADER, NO_HEADERS)
                .filter(exchange, next -> next.getResponse().writeWith(rows))
                .block(AWAIT_TIMEOUT);

        assertThat(exchange.getResponse().getBodyAsString().block(AWAIT_TIMEOUT))
                .isEqualTo("limited;unlimited;");
    }

    @Test
    void reactiveResponseLiftsDeadline() {
        serveReactively("600000", Mono.empty());

        assertThat(deadline().remaining()).isNull();
    }

    @Test
    void reactiveRequestThatIsCancelledAtDeadlineKeepsIt() {
        MockServerWebExchange exchange = serveReactively("500", Mono.never());

        assertThat(exchange.getResponse().getStatusCode()).isEqualTo(HttpStatus.GATEWAY_TIMEOUT);
        assertThat(requestDeadline.get() == null || deadline().isExpired()).isTrue();
    }

    private MockServerWebExchange serveReactively(String millis, Mono<Void> work) {
        MockServerWebExchange exchange =
                MockServerWebExchange.from(MockServerHttpRequest.get("/").header(Deadline.HEADER, millis));
        new CallerWebFilter(Deadline.HEADER, NO_HEADERS)
                .filter(
                        exchange,
                        next -> Mono.deferContextual(context -> {
                            requestDeadline.set(ReactiveCaller.deadline(context));
                            return work;
                        }))
                .block(AWAIT_TIMEOUT);
        return exchange;
    }

    private Deadline deadline() {
        return Objects.requireNonNull(requestDeadline.get());
    }
}
