package io.rollcall.grpc.internal;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.Context;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.NameResolver;
import io.rollcall.Rollcall;
import io.rollcall.call.Deadline;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Gives each call what its picks need to know, the timeout of its service's policy, and the deadline and propagated
 * metadata of the request being served. Threadsafe.
 */
public final class CallInterceptor implements ClientInterceptor {
    /** The argument through which a channel's resolver tells its interceptor the name of the service. */
    public static final NameResolver.Args.Key<CallInterceptor> KEY =
            NameResolver.Args.Key.create("rollcall-interceptor");

    /** As for HTTP: an instance that exceeds less is not at fault. */
    private static final long ENOUGH_NANOS = Duration.ofSeconds(1).toNanos();

    private final Rollcall rollcall;
    private volatile @Nullable String service;

    public CallInterceptor(Rollcall rollcall) {
        this.rollcall = rollcall;
    }

    void setService(String service) {
        this.service = service;
    }

    @Override
    public <Q, R> ClientCall<Q, R> interceptCall(MethodDescriptor<Q, R> method, CallOptions given, Channel next) {
        CallOptions options = method.getType() == MethodDescriptor.MethodType.UNARY ? withTimeout(given) : given;
        io.grpc.Deadline own = options.getDeadline();
        io.grpc.Deadline served = served();
        if (served == null || (own != null && own.isBefore(served))) {
            return begin(method, options, new GrpcCall(method, options, false), next);
        }
        boolean hurried = served.timeRemaining(TimeUnit.NANOSECONDS) < ENOUGH_NANOS;
        return begin(method, options.withDeadline(served), new GrpcCall(method, options, hurried), next);
    }

    /** Shortens the deadline to the policy's timeout. That is not for streams, which a deadline would cut off. */
    private CallOptions withTimeout(CallOptions options) {
        Duration timeout;
        try {
            timeout =
                    service == null ? null : rollcall.service(service).policy().timeout();
        } catch (IllegalStateException closed) {
            return options; // The channel reports that with a status.
        }
        if (timeout == null) {
            return options;
        }
        io.grpc.Deadline limit = io.grpc.Deadline.after(timeout.toNanos(), TimeUnit.NANOSECONDS);
        io.grpc.Deadline own = options.getDeadline();
        return options.withDeadline(own == null ? limit : own.minimum(limit));
    }

    private static <Q, R> ClientCall<Q, R> begin(
            MethodDescriptor<Q, R> method, CallOptions options, GrpcCall call, Channel next) {
        Map<String, String> propagated = PropagatedMetadata.of(options);
        return new SimpleForwardingClientCall<>(next.newCall(method, options.withOption(GrpcCall.KEY, call))) {
            @Override
            public void start(Listener<R> listener, Metadata headers) {
                PropagatedMetadata.add(propagated, headers);
                super.start(listener, headers);
            }

            @Override
            public void cancel(@Nullable String message, @Nullable Throwable cause) {
                call.cancel();
                super.cancel(message, cause);
            }
        };
    }

    /** When the caller of the request being served leaves, by HTTP or by gRPC. */
    private static io.grpc.@Nullable Deadline served() {
        Duration left = Deadline.current().left();
        return left == null
                ? Context.current().getDeadline()
                : io.grpc.Deadline.after(left.toNanos(), TimeUnit.NANOSECONDS);
    }
}
