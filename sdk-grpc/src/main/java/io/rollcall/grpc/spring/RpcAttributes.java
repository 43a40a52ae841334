package io.rollcall.grpc.spring;

import io.grpc.Status;
import io.micrometer.common.KeyValue;
import io.micrometer.common.KeyValues;
import org.jspecify.annotations.Nullable;

/**
 * Builds the OpenTelemetry attributes of a gRPC call.
 *
 * @see <a href="https://opentelemetry.io/docs/specs/semconv/rpc/">OpenTelemetry's RPC conventions, stable since
 *     1.45</a>
 */
final class RpcAttributes {

    private RpcAttributes() {}

    /**
     * Returns the attributes of one call.
     *
     * @param method the full method name, as in {@code greeter.Greeter/Greet}
     */
    static KeyValues of(String method, Status.@Nullable Code status, boolean isError) {
        String code = status == null ? KeyValue.NONE_VALUE : status.name();
        return KeyValues.of(
                "rpc.system.name",
                "grpc",
                "rpc.method",
                method,
                "rpc.status_code",
                code,
                "error.type",
                isError ? code : KeyValue.NONE_VALUE);
    }
}
