package io.rollcall.registry.internal.http;

import java.io.IOException;
import java.io.InterruptedIOException;
import okhttp3.Interceptor;
import okhttp3.Response;

/**
 * An interceptor that converts an interrupt during connect to an {@link IOException}. OkHttp 5 throws an undeclared
 * {@link InterruptedException} in this case, which callers would not catch. This class is stateless.
 */
public final class Interruptions implements Interceptor {

    @Override
    public Response intercept(Chain chain) throws IOException {
        try {
            return chain.proceed(chain.request());
        } catch (Throwable e) {
            check(e);
            throw e;
        }
    }

    /**
     * Converts an {@link InterruptedException} and restores the thread's interrupt flag.
     *
     * @throws InterruptedIOException if {@code failure} is an {@code InterruptedException}
     */
    public static void check(Throwable failure) throws InterruptedIOException {
        if (failure instanceof InterruptedException) {
            Thread.currentThread().interrupt();
            InterruptedIOException ioException = new InterruptedIOException("interrupted");
            ioException.initCause(failure);
            throw ioException;
        }
    }
}
