package io.rollcall.grpc.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Metadata;
import io.grpc.Status;
import io.micrometer.common.KeyValue;
import io.micrometer.core.instrument.binder.grpc.GrpcServerObservationContext;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RpcServerConventionTest {

    @ParameterizedTest
    @CsvSource({"OK, none", "NOT_FOUND, none", "RESOURCE_EXHAUSTED, none", "UNAVAILABLE, UNAVAILABLE"})
    void tagsOnlyServerErrorsAsErrors(Status.Code status, String error) {
        GrpcServerObservationContext call = new GrpcServerObservationContext((Metadata headers, String key) -> null);
        call.setFullMethodName("greeter.Greeter/Greet");
        call.setStatusCode(status);

        assertThat(new RpcServerConvention().getLowCardinalityKeyValues(call))
                .contains(KeyValue.of("rpc.status_code", status.name()), KeyValue.of("error.type", error));
    }
}
