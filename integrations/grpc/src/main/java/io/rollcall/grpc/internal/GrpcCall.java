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
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One call, with all its attempts: what routes and hash strategies read of it, and the instances that it has had. The
 * interceptor puts it into the call's options, as gRPC tells a picker nothing about earlier attempts; so picks need no
 * object of their own.
 *
 * <p><em>Concurrency:</em> threadsafe. Attempts may run at the same time, if gRPC hedges.
 */
public final class GrpcCall implements RequestContext {
    /** What the caller states of the call beside its metadata. */
    public static final CallOptions.Key<RequestContext> CONTEXT = CallOptions.Key.create("rollcall-context");

    static final CallOptions.Key<GrpcCall> KEY = CallOptions.Key.create("rollcall-call");

    private static final String METHOD_OF_HTTP = "POST";

    private final MethodDescriptor<?, ?> method;
    private final @Nullable RequestContext stated;
    private final Context context = Context.current();
    private final boolean hurried;
    /** Written by each thread before it reads this, so that a pick needs no fence. */
    private @Nullable Metadata metadata;

    private volatile List<String> tried = List.of();
    private volatile @Nullable Connection opened;
    private volatile Consumer<ServiceInstance> observer = instance -> {};
    private volatile boolean cancelled;
    private volatile @Nullable CallTracer answered;

    /** @param hurried whether its deadline leaves too little time to say anything about the instance */
    GrpcCall(MethodDescriptor<?, ?> method, CallOptions options, boolean hurried) {
        this.method = method;
        this.stated = options.getOption(CONTEXT);
        this.hurried = hurried;
    }

    /** The call with these options, of which an attempt sends this metadata. */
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

    /** Has {@code observer} follow the call with these options, if it is balanced: each attempt, with its instance. */
    public static void observe(CallOptions options, Consumer<ServiceInstance> observer) {
        GrpcCall call = options.getOption(KEY);
        if (call != null) {
            call.observer = observer;
        }
    }

    /** An attempt begins. The next one waits for a connection of its own, and is dropped by no earlier answer. */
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

    boolean hasTried(String instance) {
        return tried.contains(instance);
    }

    /** Whether it waits for {@code connection}, because it was the first to need it; once for each attempt. */
    boolean opens(Connection connection) {
        boolean isFirst = opened == null;
        if (isFirst) {
            opened = connection;
        }
        return isFirst;
    }

    /** What a pick returns if the connection that it opened is ready. */
    @Nullable
    PickResult opened() {
        Connection own = opened;
        return own == null ? null : own.ready();
    }

    /** The caller gives up. */
    void cancel() {
        cancelled = true;
    }

    /** The instance of {@code attempt} answers: gRPC now drops other attempts. */
    void answered(CallTracer attempt) {
        if (answered == null) {
            answered = attempt;
        }
    }

    /** Whether an attempt was ended on this side; if not, a cancelled one was ended by a server that stops. */
    boolean hasDropped(CallTracer attempt) {
        CallTracer first = answered;
        return cancelled || context.isCancelled() || (first != null && first != attempt);
    }

    boolean isHurried() {
        return hurried;
    }

    @Override
    public String toString() {
        return method.getFullMethodName();
    }
}
