package io.rollcall.spring.load;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.http.RollcallHeaders;
import io.rollcall.time.TimeSource;
import jakarta.servlet.FilterChain;
import jakarta.servlet.ServletException;
import java.io.IOException;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.springframework.mock.web.MockHttpServletRequest;
import org.springframework.mock.web.MockHttpServletResponse;

/** Simulates servlet containers that violate the specification, because a real container cannot be made to do so. */
class RequestEndTest implements TimeSource {
    private Duration now = Duration.ZERO;
    private final RequestsInFlightFilter filter = new RequestsInFlightFilter(this);

    @Test
    void countsRequestForOneMinuteIfContainerNeverReportsCompletion() throws Exception {
        sendAndReadLoad((request, response) -> request.startAsync());
        now = Duration.ofSeconds(59);
        assertThat(sendAndReadLoad((request, response) -> {})).isEqualTo("1");

        now = Duration.ofSeconds(61);
        assertThat(sendAndReadLoad((request, response) -> {})).isEqualTo("0");
    }

    private String sendAndReadLoad(FilterChain chain) throws ServletException, IOException {
        MockHttpServletRequest request = new MockHttpServletRequest();
        request.setAsyncSupported(true);
        MockHttpServletResponse response = new MockHttpServletResponse();
        filter.doFilter(request, response, chain);
        return response.getHeader(RollcallHeaders.REQUESTS_IN_FLIGHT);
    }

    @Override
    public long nanoTime() {
        return now.toNanos();
    }

    @Override
    public long currentTimeMillis() {
        return now.toMillis();
    }
}
