package io.rollcall.call;

import io.rollcall.event.CallAttemptEvent;
import io.rollcall.model.Experimental;
import io.rollcall.model.ServiceInstance;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * A callback through which a {@link CallObserver} receives the attempts and the result of one call. Attempts may start
 * on different threads. Rollcall reports the result of the call once.
 *
 * @since 0.1
 */
@Experimental
public interface ObservedCall {
    /** A callback that ignores the call. */
    ObservedCall IGNORED = new ObservedCall() {};

    /**
     * Called when an attempt on {@code instance} starts. Returns the callback for the attempt's result.
     *
     * @param headers sets a request header for this attempt only; null if Rollcall cannot modify the request
     */
    default ObservedAttempt attempted(
            ServiceInstance instance, CallAttemptEvent.Kind kind, @Nullable BiConsumer<String, String> headers) {
        return ObservedAttempt.IGNORED;
    }

    /**
     * Called when the headers of the call's final response arrive.
     *
     * @param status the HTTP status, or 200 for other protocols
     */
    default void responded(int status) {}

    /**
     * Called when the call fails without a response, for example because no instance was reachable. If the caller
     * cancelled the call, the cause is a {@link java.util.concurrent.CancellationException}.
     */
    default void failed(Throwable cause) {}
}
