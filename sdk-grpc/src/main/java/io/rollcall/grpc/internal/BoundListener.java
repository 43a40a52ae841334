package io.rollcall.grpc.internal;

import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import java.util.function.Supplier;

/** A server call listener that binds thread-local state, such as a deadline, to each thread that runs the handler. */
public final class BoundListener<Q> extends SimpleForwardingServerCallListener<Q> {
    private final Supplier<Scope> binding;

    private BoundListener(ServerCall.Listener<Q> handler, Supplier<Scope> binding) {
        super(handler);
        this.binding = binding;
    }

    /** Starts handling an incoming call. Each thread that runs the handler first invokes {@code binding}. */
    public static <Q, R> ServerCall.Listener<Q> startCall(
            Supplier<Scope> binding, ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        try (Scope scope = binding.get()) {
            return new BoundListener<>(next.startCall(call, headers), binding);
        }
    }

    @Override
    public void onMessage(Q message) {
        try (Scope scope = binding.get()) {
            super.onMessage(message);
        }
    }

    @Override
    public void onHalfClose() {
        try (Scope scope = binding.get()) {
            super.onHalfClose();
        }
    }

    @Override
    public void onReady() {
        try (Scope scope = binding.get()) {
            super.onReady();
        }
    }

    /** A thread-local binding, which is removed on close. */
    @FunctionalInterface
    public interface Scope extends AutoCloseable {
        @Override
        void close();
    }
}
