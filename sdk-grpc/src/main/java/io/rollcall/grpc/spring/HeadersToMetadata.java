package io.rollcall.grpc.spring;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.MethodDescriptor;
import io.rollcall.grpc.internal.PropagatedMetadata;
import io.rollcall.spring.internal.propagation.PropagatedHeaders;

/** Copies the propagated headers of the incoming request to the metadata of outgoing gRPC calls. Stateless. */
enum HeadersToMetadata implements ClientInterceptor {
    INSTANCE;

    @Override
    public <Q, R> ClientCall<Q, R> interceptCall(MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
        PropagatedHeaders headers = PropagatedHeaders.current();
        return next.newCall(
                method,
                headers.values().isEmpty()
                        ? options
                        : options.withOption(PropagatedMetadata.CALL_OPTION, headers.values()));
    }
}
