package io.rollcall.internal.call.shared;

import io.rollcall.call.CallObserver;
import io.rollcall.call.CallRequest;
import io.rollcall.call.ObservedAttempt;
import io.rollcall.call.ObservedCall;
import io.rollcall.event.CallAttemptEvent.Kind;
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
public record CallObservers(List<CallObserver> delegates) implements CallObserver {
    private static final Logger LOG = LoggerFactory.getLogger(CallObserver.class);

    /** Combines the given observers. Returns null if the list is empty. */
    public static @Nullable CallObserver of(List<CallObserver> delegates) {
        return delegates.isEmpty() ? null : new CallObservers(List.copyOf(delegates));
    }

    @Override
    public Caller caller() {
        return new CompositeCaller(invokeAll(delegates, CallObserver::caller));
    }

    private record CompositeCaller(List<Caller> delegates) implements Caller {
        @Override
        public ObservedCall begin(String service, CallRequest request, @Nullable BiConsumer<String, String> headers) {
            return new CompositeCall(
                    invokeAll(delegates, caller -> caller.begin(service, request, headers)), new AtomicBoolean());
        }
    }

    private record CompositeCall(List<ObservedCall> delegates, AtomicBoolean completed) implements ObservedCall {
        @Override
        public ObservedAttempt attempted(
                ServiceInstance instance, Kind kind, @Nullable BiConsumer<String, String> headers) {
            return new CompositeAttempt(
                    invokeAll(delegates, call -> call.attempted(instance, kind, headers)), new AtomicBoolean());
        }

        @Override
        public void responded(int status) {
            notifyOnce(delegates, completed, call -> call.responded(status));
        }

        @Override
        public void failed(Throwable cause) {
            notifyOnce(delegates, completed, call -> call.failed(cause));
        }
    }

    private record CompositeAttempt(List<ObservedAttempt> delegates, AtomicBoolean completed)
            implements ObservedAttempt {
        @Override
        public void responded(int status) {
            notifyOnce(delegates, completed, attempt -> attempt.responded(status));
        }

        @Override
        public void failed(@Nullable Throwable cause) {
            notifyOnce(delegates, completed, attempt -> attempt.failed(cause));
        }
    }

    private static <T> void notifyOnce(List<T> delegates, AtomicBoolean completed, Consumer<T> event) {
        if (completed.compareAndSet(false, true)) {
            invokeAll(delegates, delegate -> {
                event.accept(delegate);
                return delegate;
            });
        }
    }

    /** Applies {@code call} to each observer, and returns the results of the observers that did not throw. */
    private static <T, R> List<R> invokeAll(List<T> delegates, Function<T, R> call) {
        List<R> results = new ArrayList<>(delegates.size());
        for (T delegate : delegates) {
            try {
                results.add(call.apply(delegate));
            } catch (RuntimeException | Error e) {
                LOG.warn("An observer failed; the call continues. Next: fix {}.", delegate, e);
            }
        }
        return results;
    }
}
