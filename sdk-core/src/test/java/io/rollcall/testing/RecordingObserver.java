package io.rollcall.testing;

import io.rollcall.call.CallObserver;
import io.rollcall.call.ObservedAttempt;
import io.rollcall.call.ObservedCall;
import io.rollcall.event.CallAttemptEvent.Kind;
import io.rollcall.model.ServiceInstance;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** Records call events, and adds the name of the calling thread to each request. */
public final class RecordingObserver implements CallObserver {
    /** The header that contains the name of the calling thread. */
    public static final String HEADER = "x-caller";

    /** The header with the id of the instance that an attempt goes to. */
    public static final String ATTEMPT = "x-attempt";

    private final List<String> calls = new CopyOnWriteArrayList<>();
    private final List<String> attempts = new CopyOnWriteArrayList<>();

    /** Returns all recorded events. */
    public List<String> calls() {
        return calls;
    }

    /** Returns the outcomes of the attempts. */
    public List<String> attempts() {
        return attempts;
    }

    /** Returns the outcomes of the calls. */
    public List<String> callOutcomes() {
        return calls.stream()
                .filter(call -> call.startsWith("responded") || call.startsWith("failed"))
                .toList();
    }

    @Override
    public Caller caller() {
        String thread = Thread.currentThread().getName();
        return (service, request, headers) -> begin(thread, service, headers);
    }

    private ObservedCall begin(String thread, String service, @Nullable BiConsumer<String, String> headers) {
        calls.add("begin " + service);
        if (headers != null) {
            headers.accept(HEADER, thread);
        }
        return new RecordedCall();
    }

    private final class RecordedCall implements ObservedCall {
        @Override
        public ObservedAttempt attempted(
                ServiceInstance instance, Kind kind, @Nullable BiConsumer<String, String> headers) {
            calls.add(kind.name().toLowerCase(Locale.ROOT) + " " + instance.id());
            if (headers != null) {
                headers.accept(ATTEMPT, instance.id());
            }
            return new RecordedAttempt(instance.id());
        }

        @Override
        public void responded(int status) {
            calls.add("responded " + status);
        }

        @Override
        public void failed(Throwable cause) {
            calls.add("failed " + cause.getClass().getSimpleName());
        }
    }

    private final class RecordedAttempt implements ObservedAttempt {
        private final String id;

        private RecordedAttempt(String id) {
            this.id = id;
        }

        @Override
        public void responded(int status) {
            attempts.add(id + " " + status);
        }

        @Override
        public void failed(@Nullable Throwable cause) {
            attempts.add(
                    id + " " + (cause == null ? "given up" : cause.getClass().getSimpleName()));
        }
    }
}
