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
 * Balanced calls that a handler makes, by gRPC or HTTP, take the propagated headers from the metadata of the call that
 * it serves. Threadsafe.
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
                : PropagatedMetadata.serve(
                        headers.values(),
                        call,
                        metadata,
                        (served, received) -> BoundListener.serve(() -> headers.open()::close, served, received, next));
    }
}
