package io.rollcall.spring.internal.propagation;

import jakarta.servlet.AsyncEvent;
import jakarta.servlet.AsyncListener;
import jakarta.servlet.FilterChain;
import jakarta.servlet.ServletException;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.util.function.IntConsumer;

/** Invokes a callback once when a synchronous or asynchronous servlet request completes. This record is immutable. */
public record RequestEnd(HttpServletResponse response, IntConsumer callback) implements AsyncListener {
    /**
     * Runs the filter chain.
     *
     * @param callback receives the response status when the request completes
     */
    public static void serve(
            HttpServletRequest request, HttpServletResponse response, FilterChain chain, IntConsumer callback)
            throws ServletException, IOException {
        int status = HttpServletResponse.SC_INTERNAL_SERVER_ERROR;
        try {
            chain.doFilter(request, response);
            status = response.getStatus();
        } finally {
            if (request.isAsyncStarted()) {
                request.getAsyncContext().addListener(new RequestEnd(response, callback));
            } else {
                callback.accept(status);
            }
        }
    }

    /**
     * Invokes the callback. The servlet container also calls this method after an error or a timeout. Some containers
     * occasionally skip this call, so code that counts requests must tolerate a missing callback.
     */
    @Override
    public void onComplete(AsyncEvent event) {
        callback.accept(response.getStatus());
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
