package io.rollcall.call;

import io.rollcall.model.Experimental;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * An observer of balanced calls and their attempts. Use an observer for tracing, or to copy headers from the incoming
 * request to outgoing calls. Register it with {@link io.rollcall.RollcallBuilder#callObserver}.
 *
 * <p>Implementations must be thread-safe and must return quickly. If an observer throws an exception, Rollcall logs the
 * exception and continues the call.
 *
 * @since 0.1
 */
@Experimental
public interface CallObserver {

    /**
     * Captures the caller's context before a call starts. Rollcall invokes this method on the caller's thread, but may
     * run the call on another thread. If the call is not addressed to a service, the returned {@link Caller} is not
     * used.
     */
    Caller caller();

    /** The context captured from the code that makes a call. */
    @FunctionalInterface
    interface Caller {

        /**
         * Starts observing a call to {@code service}. A redirect to a service is reported as a separate call.
         *
         * @param headers sets a request header, which is also visible to routing rules; null if Rollcall cannot modify
         *     the request, as with {@link io.rollcall.DiscoveredService#call}
         */
        ObservedCall begin(String service, CallRequest request, @Nullable BiConsumer<String, String> headers);
    }
}
