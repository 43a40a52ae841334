package io.rollcall.internal.okhttp.caller;

import io.rollcall.http.ServiceCallException;
import io.rollcall.http.ServiceCallException.Reason;
import io.rollcall.internal.call.failure.OkHttpFailures;
import java.io.IOException;
import java.time.Duration;
import java.util.function.Consumer;
import java.util.function.Supplier;
import okhttp3.Call;
import okhttp3.EventListener;
import org.jspecify.annotations.Nullable;

/**
 * Distinguishes a call that timed out from a call that the caller cancelled. OkHttp cancels the call in both cases, but
 * only a timeout counts against the instance. This listener waits for the call to fail, because only the final
 * exception shows whether {@code callTimeout} expired.
 */
public final class CallTimeouts extends EventListener {
    private final Consumer<Boolean> late;

    private CallTimeouts(Consumer<Boolean> late) {
        this.late = late;
    }

    /**
     * Cancels {@code call} because it exceeded the request's {@code timeout}. Returns the call's exception, or null if
     * the call was not addressed to a service.
     */
    public static @Nullable ServiceCallException cancel(Call call, Duration timeout) {
        call.tag(TimedOut.class, TimedOut::new);
        call.cancel();
        CallerTag caller = call.tag(CallerTag.class);
        String service = caller == null ? null : caller.service();
        return caller == null || service == null
                ? null
                : caller.history()
                        .failure(
                                service,
                                Reason.TIMEOUT,
                                caller.summary(call, "the request's timeout of " + timeout + " has expired"),
                                null);
    }

    /** Attaches {@code failure} to the exception of {@code call} if OkHttp's call timeout caused the cancellation. */
    public static void attachIfTimedOut(Call call, Supplier<ServiceCallException> failure) {
        call.addEventListener(new EventListener() {
            @Override
            public void callFailed(Call failed, IOException e) {
                if (OkHttpFailures.isCallTimeout(e)
                        && ServiceCallException.find(e).isEmpty()) {
                    e.addSuppressed(failure.get());
                }
            }
        });
    }

    /**
     * Tells {@code late} whether {@code call} was cancelled by a timeout. If the cause is not known yet, {@code late}
     * is invoked when the call ends.
     */
    public static void whenKnown(Call call, Consumer<Boolean> late) {
        if (call.tag(TimedOut.class) != null) {
            late.accept(true);
        } else {
            call.addEventListener(new CallTimeouts(late));
        }
    }

    @Override
    public void callFailed(Call call, IOException e) {
        late.accept(OkHttpFailures.isCallTimeout(e));
    }

    /**
     * Handles a cancelled call that ends without an {@link IOException}, which happens if an interceptor throws an
     * unchecked exception.
     */
    @Override
    public void callEnd(Call call) {
        late.accept(false);
    }

    /** The tag of a call that timed out. */
    private static final class TimedOut {}
}
