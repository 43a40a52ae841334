package io.rollcall.internal.http;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import okhttp3.Call;
import okhttp3.Response;
import org.jspecify.annotations.Nullable;

/**
 * One attempt as a separate OkHttp call, with a time limit until its response begins. After a stale connection the call
 * is made again.
 *
 * <p><em>Concurrency:</em> runs on one thread; may be cancelled by any. A repeat writes its call and then reads whether
 * it is cancelled, {@link #cancel()} the other way round.
 */
final class CallClone {
    private final HttpCall caller;
    private final Consumer<Call> prepare;
    private final @Nullable Duration bound;
    private final @Nullable ResponseTimer timer;
    private Attempt attempt;
    private volatile Call call;
    private volatile boolean cancelled;
    private volatile boolean superseded;

    /** @param prepare is applied to each OkHttp call before it is executed */
    CallClone(HttpCall caller, Attempt attempt, Consumer<Call> prepare) {
        this.prepare = prepare;
        this.caller = caller;
        this.attempt = attempt;
        this.call = newCall();
        this.bound = caller.state().policy().attemptTimeout();
        this.timer = bound == null
                ? null
                : new ResponseTimer(
                        this::cancel, bound, caller.calls().runtime().scheduler());
    }

    private Call newCall() {
        Call made = attempt.separate();
        prepare.accept(made);
        long left = caller.time().callNanosLeft();
        if (left > 0) {
            made.timeout().timeout(left, TimeUnit.NANOSECONDS);
        }
        return made;
    }

    void cancel() {
        cancelled = true;
        call.cancel();
    }

    /** Cancels it because its result is no longer wanted. */
    void supersede() {
        superseded = true;
        cancel();
    }

    /** The attempt, with its result once the call was executed. */
    Attempt attempt() {
        return attempt;
    }

    /** Makes the call on this thread. */
    void execute() {
        Response response;
        try {
            response = InstanceExchange.restored(executeRepeatedly());
        } catch (IOException e) {
            failed(e);
            return;
        } catch (Throwable e) {
            abandon(); // An interceptor's own failure is not the instance's.
            throw e;
        }
        if (timer == null || timer.met()) {
            attempt.responded(response);
        } else {
            response.close();
            failed(new IOException("Canceled"));
        }
    }

    private Response executeRepeatedly() throws IOException {
        while (true) {
            if (cancelled || caller.isCancelled()) {
                call.cancel();
            }
            try {
                Response response = call.execute();
                if (cancelled || !StaleConnections.isStale(attempt, response, caller)) {
                    return response;
                }
                response.close();
            } catch (IOException e) {
                if (cancelled || !StaleConnections.isStale(attempt, e, caller)) {
                    throw e;
                }
            }
            attempt = attempt.repeat();
            call = newCall();
        }
    }

    /** There will be no response, and the instance is not at fault. */
    void abandon() {
        if (timer != null) {
            timer.met();
        }
        attempt.abandoned();
    }

    private void failed(IOException e) {
        boolean late = timer != null && !timer.met();
        if (superseded) {
            attempt.superseded(e);
        } else if (late) {
            attempt.timedOut(OkHttpFailures.timeout("the attempt timeout of " + bound + " has expired", e));
        } else if (OkHttpFailures.isOutOfTime(e)) {
            attempt.timedOut(e);
        } else if (call.isCanceled() && !caller.isCancelled()) {
            attempt.cancelled(e); // With all calls of its client.
        } else {
            attempt.failed(e);
        }
    }
}
