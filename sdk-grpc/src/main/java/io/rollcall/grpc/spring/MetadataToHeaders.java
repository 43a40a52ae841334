package io.rollcall.grpc.spring;

import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.rollcall.grpc.internal.BoundListener;
import io.rollcall.grpc.internal.MetadataValues;
import io.rollcall.grpc.internal.PropagatedMetadata;
import io.rollcall.spring.internal.propagation.PropagatedHeaders;
import java.util.List;

/**
 * Reads the propagated headers from the metadata of an incoming call, and passes them to the handler's outgoing gRPC
 * and HTTP calls. Thread-safe.
 */
record MetadataToHeaders(PropagatedHeaders.Names names) implements ServerInterceptor {
    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, R> call, Metadata metadata, ServerCallHandler<Q, R> next) {
        PropagatedHeaders headers = names.of(name -> {
            String value = MetadataValues.get(metadata, name);
            return value == null ? null : List.of(value);
        });
        return headers.values().isEmpty()
                ? next.startCall(call, metadata)
                : PropagatedMetadata.startCall(
                        headers.values(),
                        call,
                        metadata,
                        (serverCall, callMetadata) ->
                                BoundListener.startCall(() -> headers.open()::close, serverCall, callMetadata, next));
    }
}
