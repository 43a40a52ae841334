package io.rollcall.internal.http;

import io.rollcall.http.ServiceCallException;
import io.rollcall.http.ServiceCallException.Reason;
import java.io.IOException;
import java.time.Duration;
import java.util.function.Consumer;
import java.util.function.Supplier;
import okhttp3.Call;
import okhttp3.EventListener;
import org.jspecify.annotations.Nullable;

/**
 * Distinguishes a call that took too long from one that its caller cancelled: OkHttp cancels both, but only the first
 * counts against the instance. OkHttp names its {@code callTimeout} as the reason only when the call fails, so this
 * waits for that.
 */
public final class CallTimeouts extends EventListener {
    private final Consumer<Boolean> late;

    private CallTimeouts(Consumer<Boolean> late) {
        this.late = late;
    }

    /**
     * Cancels {@code call}, which took longer than its request's {@code timeout}. Returns the call's exception, or null
     * if the call was not for a service.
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

    /**
     * Attaches {@code failure} to the exception of the cancelled {@code call}, if OkHttp's call timeout cancelled it.
     */
    static void attachIfTimedOut(Call call, Supplier<ServiceCallException> failure) {
        call.addEventListener(new EventListener() {
            @Override
            public void callFailed(Call failed, IOException e) {
                if (OkHttpFailures.isOutOfTime(e)
                        && ServiceCallException.find(e).isEmpty()) {
                    e.addSuppressed(failure.get());
                }
            }
        });
    }

    /** Tells {@code late} whether the cancelled {@code call} took too long, now or when it ends. */
    static void whenKnown(Call call, Consumer<Boolean> late) {
        if (call.tag(TimedOut.class) != null) {
            late.accept(true);
        } else {
            call.addEventListener(new CallTimeouts(late));
        }
    }

    @Override
    public void callFailed(Call call, IOException e) {
        late.accept(OkHttpFailures.isOutOfTime(e));
    }

    /** Not by an {@link IOException}: an interceptor failed. */
    @Override
    public void callEnd(Call call) {
        late.accept(false);
    }

    /** The tag of a call that took too long. */
    private static final class TimedOut {}
}
