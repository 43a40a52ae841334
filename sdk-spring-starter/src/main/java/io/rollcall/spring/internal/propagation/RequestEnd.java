package io.rollcall.spring.internal.propagation;

import jakarta.servlet.AsyncEvent;
import jakarta.servlet.AsyncListener;
import jakarta.servlet.FilterChain;
import jakarta.servlet.ServletException;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.util.function.IntConsumer;

/** Notifies once when a request is complete, an asynchronous one too. Immutable. */
public record RequestEnd(HttpServletResponse response, IntConsumer ended) implements AsyncListener {
    /** @param ended receives the status when the request is complete */
    public static void serve(
            HttpServletRequest request, HttpServletResponse response, FilterChain chain, IntConsumer ended)
            throws ServletException, IOException {
        int status = HttpServletResponse.SC_INTERNAL_SERVER_ERROR;
        try {
            chain.doFilter(request, response);
            status = response.getStatus();
        } finally {
            if (request.isAsyncStarted()) {
                request.getAsyncContext().addListener(new RequestEnd(response, ended));
            } else {
                ended.accept(status);
            }
        }
    }

    /** Also after an error or a timeout. Containers were seen not to call it: who counts must not rely on it. */
    @Override
    public void onComplete(AsyncEvent event) {
        ended.accept(response.getStatus());
    }

    @Override
    public void onTimeout(AsyncEvent event) {}

    @Override
    public void onError(AsyncEvent event) {}

    @Override
    public void onStartAsync(AsyncEvent event) {
        event.getAsyncContext().addListener(this);
    }
}
