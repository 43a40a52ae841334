package io.rollcall.spring.load;

import io.rollcall.http.RequestsInFlight;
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
 * Counts the requests in flight and reports the number to callers in the response header
 * {@value io.rollcall.http.RequestsInFlight#HEADER}. An asynchronous request counts until it completes, or for a minute
 * if its container never tells that: so they are counted by a shedder that knows no overload.
 *
 * <p>Threadsafe.
 */
final class RequestsInFlightFilter extends OncePerRequestFilter {
    private final LoadShedder inFlight;

    RequestsInFlightFilter(TimeSource time) {
        inFlight = new LoadShedder(Integer.MAX_VALUE, time);
    }

    @Override
    protected void doFilterInternal(HttpServletRequest request, HttpServletResponse response, FilterChain chain)
            throws ServletException, IOException {
        response.setHeader(RequestsInFlight.HEADER, Integer.toString(inFlight.inProgress()));
        LoadShedder.Admitted counted = inFlight.admit(header -> null).orElseThrow();
        RequestEnd.serve(request, response, chain, counted::end);
    }
}
