package io.rollcall.grpc.spring;

import io.grpc.Status;
import io.micrometer.common.KeyValues;
import io.micrometer.core.instrument.binder.grpc.GrpcServerObservationContext;
import io.micrometer.core.instrument.binder.grpc.GrpcServerObservationConvention;
import java.util.Set;

/** Names the observations of incoming gRPC calls according to OpenTelemetry's conventions. */
final class RpcServerConvention implements GrpcServerObservationConvention {
    /** The statuses that count as server errors. All other failures are client errors. */
    private static final Set<Status.Code> SERVER_ERRORS = Set.of(
            Status.Code.UNKNOWN,
            Status.Code.DEADLINE_EXCEEDED,
            Status.Code.UNIMPLEMENTED,
            Status.Code.INTERNAL,
            Status.Code.UNAVAILABLE,
            Status.Code.DATA_LOSS);

    @Override
    public String getName() {
        return "rpc.server.call.duration";
    }

    @Override
    public String getContextualName(GrpcServerObservationContext context) {
        return context.getFullMethodName();
    }

    @Override
    public KeyValues getLowCardinalityKeyValues(GrpcServerObservationContext context) {
        Status.Code status = context.getStatusCode();
        return RpcAttributes.of(context.getFullMethodName(), status, status != null && SERVER_ERRORS.contains(status));
    }
}
