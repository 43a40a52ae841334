package io.rollcall.internal.okhttp.caller;

import io.rollcall.http.ServiceCallException;
import io.rollcall.http.ServiceCallException.Reason;
import io.rollcall.internal.failure.OkHttpFailures;
import io.rollcall.loadbalancer.internal.text.DurationFormat;
import java.io.IOException;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import okhttp3.Call;
import okhttp3.EventListener;
import okhttp3.OkHttpClient;
import org.jspecify.annotations.Nullable;

/**
 * Distinguishes a call that timed out from a call that the caller cancelled. OkHttp cancels the call in both cases, but
 * only a timeout counts against the instance. This listener waits for the call to fail, because only the final
 * exception shows whether {@code callTimeout} expired.
 */
public final class TimeoutListener extends EventListener {
    /** The message for a call that exceeded OkHttp's call timeout. */
    public static final String EXPIRED_MESSAGE = "OkHttp's call timeout has expired";

    private final CompletableFuture<Boolean> timedOut = new CompletableFuture<>();

    private TimeoutListener() {}

    /** Adds a listener to {@code call} unless it has one, and returns that listener. */
    public static TimeoutListener addTo(Call call) {
        return call.tag(TimeoutListener.class, () -> {
            TimeoutListener listener = new TimeoutListener();
            call.addEventListener(listener);
            return listener;
        });
    }

    /**
     * Cancels {@code call} because it exceeded the request's {@code timeout}. Returns the call's exception, or null if
     * the call was not addressed to a service.
     */
    public static @Nullable ServiceCallException cancelOnTimeout(Call call, OkHttpClient client, Duration timeout) {
        call.tag(TimedOut.class, TimedOut::new);
        call.cancel();
        CallerTag caller = Objects.requireNonNullElseGet(call.tag(CallerTag.class), CallerTag::ofUnstartedCall);
        String service = caller.service();
        if (service == null && !caller.hasCalledOrdinaryHost()) {
            // The timeout has expired before the call reached the load balancer, so nothing will be sent.
            service = ServiceUrlResolver.serviceOf(client, call.request().url());
        }
        if (service == null) {
            return null;
        }
        String summary = CallerTag.formatSummary(
                call, service, "the request's timeout of " + DurationFormat.of(timeout) + " has expired");
        return caller.history().createFailure(service, Reason.TIMEOUT, summary, null);
    }

    /** Attaches {@code failure} to the exception of {@code call} if OkHttp's call timeout caused the cancellation. */
    public static void attachIfTimedOut(Call call, Supplier<ServiceCallException> failure) {
        call.addEventListener(new EventListener() {
            @Override
            public void callFailed(Call failedCall, IOException e) {
                if (OkHttpFailures.isCallTimeout(e)
                        && ServiceCallException.find(e).isEmpty()) {
                    e.addSuppressed(failure.get());
                }
            }
        });
    }

    /**
     * Tells {@code callback} whether {@code call} was cancelled by a timeout. If the cause is not known yet,
     * {@code callback} is invoked when the call ends. A thread that can outlive the call needs an earlier
     * {@link #addTo}, because OkHttp does not repeat events for a late listener.
     */
    public static void whenCauseKnown(Call call, Consumer<Boolean> callback) {
        if (call.tag(TimedOut.class) != null) {
            callback.accept(true);
        } else {
            addTo(call).timedOut.thenAccept(callback);
        }
    }

    @Override
    public void callFailed(Call call, IOException e) {
        timedOut.complete(OkHttpFailures.isCallTimeout(e));
    }

    /**
     * Handles a cancelled call that ends without an {@link IOException}, which happens if an interceptor throws an
     * unchecked exception.
     */
    @Override
    public void callEnd(Call call) {
        timedOut.complete(false);
    }

    /** The tag of a call that timed out. */
    private static final class TimedOut {}
}
