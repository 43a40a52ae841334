package io.rollcall.internal.okhttp.caller;

import io.rollcall.http.ServiceCallException;
import io.rollcall.http.ServiceCallException.Reason;
import io.rollcall.internal.call.shared.OutgoingCalls;
import io.rollcall.internal.failure.OkHttpFailures;
import java.io.IOException;
import okhttp3.Call;
import okhttp3.EventListener;

/**
 * Explains a call that OkHttp fails after Rollcall has returned a response. OkHttp discards the response if its call
 * timeout expires, or Rollcall is closed, before the last interceptor has returned. This class is immutable.
 */
public final class LateCancellation extends EventListener {
    private final CallerTag caller;
    private final OutgoingCalls outgoingCalls;

    public LateCancellation(CallerTag caller, OutgoingCalls outgoingCalls) {
        this.caller = caller;
        this.outgoingCalls = outgoingCalls;
    }

    @Override
    public void callFailed(Call call, IOException e) {
        String service = caller.service();
        if (service == null || ServiceCallException.find(e).isPresent()) {
            return;
        }
        if (OkHttpFailures.isCallTimeout(e) && OkHttpFailures.isCanceled(e.getCause())) {
            e.addSuppressed(caller.history()
                    .createFailure(
                            service,
                            Reason.TIMEOUT,
                            caller.formatSummary(call, TimeoutListener.EXPIRED_MESSAGE),
                            null));
        } else if (OkHttpFailures.isCanceled(e) && outgoingCalls.isClosed()) {
            e.addSuppressed(caller.history()
                    .createFailure(
                            service, Reason.CLOSED, caller.formatSummary(call, OutgoingCalls.CLOSED_MESSAGE), null));
        }
    }
}
