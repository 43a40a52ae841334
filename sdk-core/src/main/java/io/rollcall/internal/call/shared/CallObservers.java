package io.rollcall.internal.call.shared;

import io.rollcall.call.CallObserver;
import io.rollcall.call.CallRequest;
import io.rollcall.call.ObservedAttempt;
import io.rollcall.call.ObservedCall;
import io.rollcall.event.CallAttemptEvent.Kind;
import io.rollcall.internal.event.CallbackFailures;
import io.rollcall.model.ServiceInstance;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A composite observer that catches the exceptions of its delegates and reports each result only once. Thread-safe. */
public record CallObservers(List<CallObserver> delegates, CallbackFailures failures) implements CallObserver {
    private static final Logger LOG = LoggerFactory.getLogger(CallObserver.class);

    /** Combines the given observers. Returns null if the list is empty. */
    public static @Nullable CallObserver of(List<CallObserver> delegates) {
        return delegates.isEmpty() ? null : new CallObservers(List.copyOf(delegates), new CallbackFailures(LOG));
    }

    @Override
    public Caller caller() {
        return new CompositeCaller(invokeAll(delegates, failures, CallObserver::caller), failures);
    }

    private record CompositeCaller(List<Caller> delegates, CallbackFailures failures) implements Caller {
        @Override
        public ObservedCall begin(String service, CallRequest request, @Nullable BiConsumer<String, String> headers) {
            return new CompositeCall(
                    invokeAll(delegates, failures, caller -> caller.begin(service, request, headers)),
                    failures,
                    new AtomicBoolean());
        }
    }

    private record CompositeCall(List<ObservedCall> delegates, CallbackFailures failures, AtomicBoolean completed)
            implements ObservedCall {
        @Override
        public ObservedAttempt attempted(
                ServiceInstance instance, Kind kind, @Nullable BiConsumer<String, String> headers) {
            return new CompositeAttempt(
                    invokeAll(delegates, failures, delegate -> delegate.attempted(instance, kind, headers)),
                    failures,
                    new AtomicBoolean());
        }

        @Override
        public void responded(int status) {
            notifyOnce(delegates, failures, completed, delegate -> delegate.responded(status));
        }

        @Override
        public void failed(Throwable cause) {
            notifyOnce(delegates, failures, completed, delegate -> delegate.failed(cause));
        }
    }

    private record CompositeAttempt(List<ObservedAttempt> delegates, CallbackFailures failures, AtomicBoolean completed)
            implements ObservedAttempt {
        @Override
        public void responded(int status) {
            notifyOnce(delegates, failures, completed, attempt -> attempt.responded(status));
        }

        @Override
        public void failed(@Nullable Throwable cause) {
            notifyOnce(delegates, failures, completed, attempt -> attempt.failed(cause));
        }
    }

    private static <T> void notifyOnce(
            List<T> delegates, CallbackFailures failures, AtomicBoolean completed, Consumer<T> event) {
        if (completed.compareAndSet(false, true)) {
            invokeAll(delegates, failures, delegate -> {
                event.accept(delegate);
                return delegate;
            });
        }
    }

    /** Applies {@code callback} to each observer, and returns the results of the observers that did not throw. */
    private static <T, R> List<R> invokeAll(List<T> delegates, CallbackFailures failures, Function<T, R> callback) {
        List<R> results = new ArrayList<>(delegates.size());
        for (T delegate : delegates) {
            try {
                results.add(callback.apply(delegate));
            } catch (RuntimeException | Error e) {
                failures.record("An observer failed; the call continues.", delegate, e);
            }
        }
        return results;
    }
}
