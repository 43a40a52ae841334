package io.rollcall.grpc.internal;

import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.rollcall.call.Deadline;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Binds the deadline of an incoming call to the threads that handle the call. Stateless. */
public final class DeadlineInterceptor implements ServerInterceptor {
    /** The singleton instance. */
    public static final DeadlineInterceptor INSTANCE = new DeadlineInterceptor();

    /** The deadline that this interceptor has bound to the thread. The handler may run in any gRPC context. */
    private static final ThreadLocal<@Nullable Deadline> THREAD_COPY = new ThreadLocal<>();
    /** The same deadline, for a forked context on another thread to which the application propagates the deadline. */
    private static final Context.Key<Deadline> CONTEXT_COPY = Context.key("rollcall-deadline");

    private DeadlineInterceptor() {}

    /** Returns whether the thread's deadline is only a copy of the deadline of an incoming gRPC call. */
    static boolean ownsCurrentDeadline() {
        return Deadline.current() == THREAD_COPY.get() || Deadline.current() == CONTEXT_COPY.get();
    }

    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        io.grpc.Deadline grpcDeadline = Context.current().getDeadline();
        if (grpcDeadline == null) {
            return next.startCall(call, headers);
        }
        Deadline deadline =
                Deadline.after(Duration.ofNanos(Math.max(0, grpcDeadline.timeRemaining(TimeUnit.NANOSECONDS))));
        ServerCall<Q, R> wrappedCall = new SimpleForwardingServerCall<>(call) {
            @Override
            public void close(Status status, Metadata trailers) {
                deadline.responseCompleted(!status.isOk() || isCancelled());
                super.close(status, trailers);
            }
        };
        ServerCallHandler<Q, R> handler = (serverCall, metadata) ->
                BoundListener.startCall(() -> bindDeadline(deadline), serverCall, metadata, next);
        return Contexts.interceptCall(
                Context.current().withValue(CONTEXT_COPY, deadline), wrappedCall, headers, handler);
    }

    private static BoundListener.Scope bindDeadline(Deadline deadline) {
        Deadline.Scope scope = deadline.open();
        THREAD_COPY.set(deadline);
        return () -> {
            THREAD_COPY.remove();
            scope.close();
        };
    }
}
