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
public record CallObservers(List<CallObserver> all) implements CallObserver {
    private static final Logger LOG = LoggerFactory.getLogger(CallObserver.class);

    /** Combines the given observers. Returns null if the list is empty. */
    public static @Nullable CallObserver of(List<CallObserver> all) {
        return all.isEmpty() ? null : new CallObservers(List.copyOf(all));
    }

    @Override
    public Caller caller() {
        return new CompositeCaller(each(all, CallObserver::caller));
    }

    private record CompositeCaller(List<Caller> all) implements Caller {
        @Override
        public ObservedCall begin(String service, CallRequest request, @Nullable BiConsumer<String, String> headers) {
            return new CompositeCall(each(all, caller -> caller.begin(service, request, headers)), new AtomicBoolean());
        }
    }

    private record CompositeCall(List<ObservedCall> all, AtomicBoolean ended) implements ObservedCall {
        @Override
        public ObservedAttempt attempted(
                ServiceInstance instance, Kind kind, @Nullable BiConsumer<String, String> headers) {
            return new CompositeAttempt(
                    each(all, call -> call.attempted(instance, kind, headers)), new AtomicBoolean());
        }

        @Override
        public void responded(int status) {
            end(all, ended, call -> call.responded(status));
        }

        @Override
        public void failed(Throwable cause) {
            end(all, ended, call -> call.failed(cause));
        }
    }

    private record CompositeAttempt(List<ObservedAttempt> all, AtomicBoolean ended) implements ObservedAttempt {
        @Override
        public void responded(int status) {
            end(all, ended, attempt -> attempt.responded(status));
        }

        @Override
        public void failed(@Nullable Throwable cause) {
            end(all, ended, attempt -> attempt.failed(cause));
        }
    }

    private static <T> void end(List<T> all, AtomicBoolean ended, Consumer<T> event) {
        if (ended.compareAndSet(false, true)) {
            each(all, one -> {
                event.accept(one);
                return one;
            });
        }
    }

    /** Applies {@code call} to each observer, and returns the results of the observers that did not throw. */
    private static <T, R> List<R> each(List<T> all, Function<T, R> call) {
        List<R> results = new ArrayList<>(all.size());
        for (T one : all) {
            try {
                results.add(call.apply(one));
            } catch (RuntimeException | Error e) {
                LOG.warn("An observer failed; the call continues. Next: fix {}.", one, e);
            }
        }
        return results;
    }
}
