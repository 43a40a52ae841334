package io.rollcall.spring.load;

import io.rollcall.http.RollcallHeaders;
import io.rollcall.server.LoadShedder;
import io.rollcall.spring.internal.propagation.RequestEnd;
import io.rollcall.time.TimeSource;
import jakarta.servlet.FilterChain;
import jakarta.servlet.ServletException;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import org.springframework.web.filter.OncePerRequestFilter;

/**
 * Reports the number of in-flight requests to clients in the
 * {@value io.rollcall.http.RollcallHeaders#REQUESTS_IN_FLIGHT} response header.
 *
 * <p>The requests are counted by a load shedder that has no limit. If the container never reports that an asynchronous
 * request has completed, the shedder stops counting that request after one minute. This class is thread-safe.
 */
final class RequestsInFlightFilter extends OncePerRequestFilter {
    private final LoadShedder counter;

    RequestsInFlightFilter(TimeSource time) {
        counter = new LoadShedder(Integer.MAX_VALUE, time);
    }

    @Override
    protected void doFilterInternal(HttpServletRequest request, HttpServletResponse response, FilterChain chain)
            throws ServletException, IOException {
        response.setHeader(RollcallHeaders.REQUESTS_IN_FLIGHT, Integer.toString(counter.inProgress()));
        LoadShedder.Admitted permit = counter.admit(header -> null).orElseThrow();
        RequestEnd.serve(request, response, chain, permit::end);
    }
}
