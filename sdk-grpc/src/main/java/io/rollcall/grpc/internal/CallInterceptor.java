package io.rollcall.grpc.internal;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.Context;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.NameResolver;
import io.grpc.Status;
import io.rollcall.InternalRollcall;
import io.rollcall.Rollcall;
import io.rollcall.call.Deadline;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Prepares each outgoing call for load balancing. The interceptor attaches the state that the picker needs, and applies
 * the policy's timeout. It also propagates the deadline and metadata of the incoming request. Thread-safe.
 */
public final class CallInterceptor implements ClientInterceptor {
    /**
     * The key of the name resolver argument that holds the channel's interceptor. The resolver passes the service name
     * to that interceptor.
     */
    public static final NameResolver.Args.Key<CallInterceptor> KEY =
            NameResolver.Args.Key.create("rollcall-interceptor");

    /**
     * A call can inherit its deadline from the incoming request. If the inherited deadline is shorter than this value,
     * a timeout does not count as a failure of the instance. HTTP calls use the same rule.
     */
    private static final long MIN_DEADLINE_NANOS = Duration.ofSeconds(1).toNanos();

    private final Rollcall rollcall;
    private volatile @Nullable String service;

    public CallInterceptor(Rollcall rollcall) {
        this.rollcall = rollcall;
    }

    @Nullable
    String service() {
        return service;
    }

    void setService(String service) {
        this.service = service;
    }

    @Override
    public <Q, R> ClientCall<Q, R> interceptCall(MethodDescriptor<Q, R> method, CallOptions callOptions, Channel next) {
        CallOptions options =
                method.getType() == MethodDescriptor.MethodType.UNARY ? withTimeout(callOptions) : callOptions;
        String name = service;
        if (name != null && InternalRollcall.isListedAsSecure(rollcall, name)) {
            options = EncryptionCheck.addTo(options, name);
        }
        io.grpc.Deadline callDeadline = options.getDeadline();
        io.grpc.Deadline inheritedDeadline = incomingDeadline();
        if (inheritedDeadline == null || (callDeadline != null && callDeadline.isBefore(inheritedDeadline))) {
            return newCall(method, options, new GrpcCall(method, options, false), next);
        }
        boolean shortDeadline = inheritedDeadline.timeRemaining(TimeUnit.NANOSECONDS) < MIN_DEADLINE_NANOS;
        CallOptions inheritedOptions = options.withDeadline(inheritedDeadline);
        return newCall(method, inheritedOptions, new GrpcCall(method, inheritedOptions, shortDeadline), next);
    }

    /**
     * Shortens the deadline to the policy's timeout. Only unary calls get this timeout, because a deadline would cut
     * off a long-running stream.
     */
    private CallOptions withTimeout(CallOptions options) {
        Duration timeout;
        try {
            timeout =
                    service == null ? null : rollcall.service(service).policy().timeout();
        } catch (IllegalStateException closed) {
            return options; // Rollcall is closed. The channel will fail the call with an error status.
        }
        if (timeout == null) {
            return options;
        }
        io.grpc.Deadline policyDeadline = io.grpc.Deadline.after(timeout.toNanos(), TimeUnit.NANOSECONDS);
        io.grpc.Deadline callDeadline = options.getDeadline();
        return options.withDeadline(callDeadline == null ? policyDeadline : callDeadline.minimum(policyDeadline));
    }

    private static <Q, R> ClientCall<Q, R> newCall(
            MethodDescriptor<Q, R> method, CallOptions options, GrpcCall call, Channel next) {
        Map<String, String> propagatedMetadata = PropagatedMetadata.of(options);
        return new SimpleForwardingClientCall<>(next.newCall(method, options.withOption(GrpcCall.KEY, call))) {
            @Override
            public void start(Listener<R> listener, Metadata headers) {
                PropagatedMetadata.addMissing(propagatedMetadata, headers);
                Listener<R> releasingListener = new SimpleForwardingClientCallListener<>(listener) {
                    @Override
                    public void onClose(Status status, Metadata trailers) {
                        call.onClose();
                        super.onClose(status, trailers);
                    }
                };
                super.start(releasingListener, headers);
            }

            @Override
            public void cancel(@Nullable String message, @Nullable Throwable cause) {
                call.cancel();
                super.cancel(message, cause);
            }
        };
    }

    /**
     * Returns the deadline of the incoming HTTP or gRPC request, or null if there is none. For a gRPC request, gRPC's
     * context decides, so that {@link Context#fork} detaches a call.
     */
    private static io.grpc.@Nullable Deadline incomingDeadline() {
        Duration timeLeft = Deadline.current().remaining();
        return timeLeft == null || DeadlineInterceptor.ownsCurrentDeadline()
                ? Context.current().getDeadline()
                : io.grpc.Deadline.after(timeLeft.toNanos(), TimeUnit.NANOSECONDS);
    }
}
