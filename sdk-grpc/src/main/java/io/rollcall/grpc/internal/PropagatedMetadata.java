package io.rollcall.grpc.internal;

import io.grpc.CallOptions;
import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Propagates metadata from an incoming call to outgoing calls. The values are stored in gRPC's context, which a handler
 * can pass on to other threads. Thread-safe.
 */
public final class PropagatedMetadata implements ServerInterceptor {
    /** The call option for metadata that is propagated from a non-gRPC request, such as an HTTP request. */
    public static final CallOptions.Key<Map<String, String>> CALL_OPTION =
            CallOptions.Key.create("rollcall-propagated");

    private static final Context.Key<Map<String, String>> CONTEXT_KEY =
            Context.keyWithDefault("rollcall-propagated", Map.of());

    private final List<String> names;

    /**
     * Creates an interceptor that propagates the named metadata.
     *
     * @throws IllegalArgumentException if a name is not a valid key for ASCII metadata
     */
    public PropagatedMetadata(String... names) {
        this.names = Arrays.stream(names)
                .map(name ->
                        Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER).name())
                .toList();
    }

    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        Map<String, String> values = new LinkedHashMap<>();
        for (String name : names) {
            String value = MetadataValues.get(headers, name);
            if (value != null) {
                values.put(name, value);
            }
        }
        return startCall(values, call, headers, next);
    }

    /** Starts handling an incoming call, and propagates {@code values} to the handler's outgoing calls. */
    public static <Q, R> ServerCall.Listener<Q> startCall(
            Map<String, String> values, ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        return values.isEmpty()
                ? next.startCall(call, headers)
                : Contexts.interceptCall(Context.current().withValue(CONTEXT_KEY, values), call, headers, next);
    }

    /** Returns the metadata to propagate to a call that the current thread makes. */
    static Map<String, String> of(CallOptions options) {
        @Nullable Map<String, String> optionValues = options.getOption(CALL_OPTION);
        return optionValues == null ? CONTEXT_KEY.get() : optionValues;
    }

    /** Adds {@code values} to the metadata of a call, without overriding existing entries. */
    static void addMissing(Map<String, String> values, Metadata headers) {
        values.forEach((name, value) -> {
            if (MetadataValues.get(headers, name) == null) {
                MetadataValues.put(headers, name, value);
            }
        });
    }
}
