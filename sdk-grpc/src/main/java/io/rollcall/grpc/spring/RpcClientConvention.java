package io.rollcall.grpc.spring;

import io.grpc.Status;
import io.micrometer.common.KeyValue;
import io.micrometer.common.KeyValues;
import io.micrometer.core.instrument.binder.grpc.GrpcClientObservationContext;
import io.micrometer.core.instrument.binder.grpc.GrpcClientObservationConvention;

/** Names the observations of outgoing gRPC calls according to OpenTelemetry's conventions. */
final class RpcClientConvention implements GrpcClientObservationConvention {
    @Override
    public String getName() {
        return "rpc.client.call.duration";
    }

    @Override
    public String getContextualName(GrpcClientObservationContext context) {
        return context.getFullMethodName();
    }

    @Override
    public KeyValues getLowCardinalityKeyValues(GrpcClientObservationContext context) {
        String service = context.getPeerName();
        return RpcAttributes.of(
                        context.getFullMethodName(), context.getStatusCode(), context.getStatusCode() != Status.Code.OK)
                .and("server.address", service == null ? KeyValue.NONE_VALUE : service);
    }
}
