package io.rollcall.grpc.internal;

import io.grpc.CallOptions;
import io.grpc.Context;
import io.grpc.LoadBalancer.PickResult;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.rollcall.model.RequestContext;
import io.rollcall.model.ServiceInstance;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The routing attributes of one gRPC call, and the instances that the call has tried. The interceptor stores this
 * object in the call options, because gRPC gives a picker no information about earlier attempts. The picker reuses this
 * object, so a pick allocates nothing.
 *
 * <p><em>Concurrency:</em> thread-safe. With gRPC's hedging, attempts may run concurrently.
 */
public final class GrpcCall implements RequestContext {
    /**
     * The call option in which the caller sets a hash key and routing attributes. These attributes supplement the
     * call's metadata.
     */
    public static final CallOptions.Key<RequestContext> CONTEXT = CallOptions.Key.create("rollcall-context");

    static final CallOptions.Key<GrpcCall> KEY = CallOptions.Key.create("rollcall-call");

    private static final String METHOD_OF_HTTP = "POST";

    private final MethodDescriptor<?, ?> method;
    private final @Nullable RequestContext stated;
    private final Context context = Context.current();
    private final boolean shortDeadline;
    /**
     * The metadata of the current attempt. The field is not volatile, because each thread sets the field itself before
     * reading it.
     */
    private @Nullable Metadata metadata;

    private volatile List<String> tried = List.of();
    private volatile @Nullable String lane;
    private volatile @Nullable Connection opened;
    private volatile Consumer<ServiceInstance> observer = instance -> {};
    private volatile boolean cancelled;
    private volatile @Nullable CallTracer answered;
    private final List<CallTracer> attempts = new CopyOnWriteArrayList<>();
    private volatile boolean closed;

    /**
     * Creates the state of a call.
     *
     * @param shortDeadline whether the deadline is so short that a timeout is not counted as a failure of the instance
     */
    GrpcCall(MethodDescriptor<?, ?> method, CallOptions options, boolean shortDeadline) {
        this.method = method;
        this.stated = options.getOption(CONTEXT);
        this.shortDeadline = shortDeadline;
    }

    /** Returns the call that is stored in {@code options}, and records the metadata of its current attempt. */
    static GrpcCall of(CallOptions options, Metadata sent) {
        GrpcCall call = Objects.requireNonNull(options.getOption(KEY), "The channel was not built by RollcallGrpc.");
        call.metadata = sent;
        return call;
    }

    @Override
    public @Nullable String attribute(String name) {
        String known = stated == null ? null : stated.attribute(name);
        if (known != null) {
            return known;
        }
        Metadata sent = metadata;
        return switch (name) {
            case METHOD -> METHOD_OF_HTTP;
            case PATH -> "/" + method.getFullMethodName();
            default -> sent == null ? null : MetadataValues.get(sent, name);
        };
    }

    @Override
    public @Nullable String key() {
        return stated == null ? null : stated.key();
    }

    /**
     * Passes the instance of each attempt to {@code observer}. Does nothing if the call is not balanced by Rollcall.
     */
    public static void observe(CallOptions options, Consumer<ServiceInstance> observer) {
        GrpcCall call = options.getOption(KEY);
        if (call != null) {
            call.observer = observer;
        }
    }

    /** Records the start of an attempt, and resets the state of the previous attempt. */
    void begin(ServiceInstance instance) {
        synchronized (this) {
            List<String> more = new ArrayList<>(tried);
            more.add(instance.id());
            tried = more;
        }
        opened = null;
        answered = null;
        observer.accept(instance);
    }

    /** Makes sure that {@code attempt} does not outlive this call. */
    void trackAttempt(CallTracer attempt) {
        attempts.add(attempt);
        if (closed) {
            attempt.releaseIfUnsent();
        }
    }

    /**
     * Releases the attempts that were never sent. gRPC creates a retry's tracer before the backoff, and never closes
     * the tracer if the call ends during the backoff.
     */
    void onClose() {
        closed = true;
        attempts.forEach(CallTracer::releaseIfUnsent);
    }

    /** Returns the lane in which further attempts should stay, or null. */
    @Nullable
    String lane() {
        return lane;
    }

    void setLane(@Nullable String lane) {
        this.lane = lane;
    }

    boolean hasTried(String instance) {
        return tried.contains(instance);
    }

    /**
     * Makes this call wait for {@code connection}. Returns false if the current attempt has already opened a
     * connection.
     */
    boolean opens(Connection connection) {
        boolean isFirst = opened == null;
        if (isFirst) {
            opened = connection;
        }
        return isFirst;
    }

    /** Returns the pick result for the connection that this call opened, or null if that connection is not ready. */
    @Nullable
    PickResult opened() {
        Connection own = opened;
        return own == null ? null : own.ready();
    }

    /** Records that the caller cancelled the call. */
    void cancel() {
        cancelled = true;
    }

    /** Records that {@code attempt} got a response. gRPC then cancels the call's other attempts. */
    void onResponse(CallTracer attempt) {
        if (answered == null) {
            answered = attempt;
        }
    }

    /**
     * Returns whether the client cancelled the attempt. A CANCELLED status that the client did not cause means that the
     * server is shutting down.
     */
    boolean hasDropped(CallTracer attempt) {
        CallTracer first = answered;
        return cancelled || context.isCancelled() || (first != null && first != attempt);
    }

    boolean hasShortDeadline() {
        return shortDeadline;
    }

    @Override
    public String toString() {
        return method.getFullMethodName();
    }
}
