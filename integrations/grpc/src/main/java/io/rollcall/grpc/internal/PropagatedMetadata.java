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
 * Metadata that a call takes from the request being served, such as its lane. A server keeps it in gRPC's context,
 * which follows a handler's work to other threads if the handler asks for that. Threadsafe.
 */
public final class PropagatedMetadata implements ServerInterceptor {
    /** The metadata, by name, of a call that is made while another request is served than one of gRPC. */
    public static final CallOptions.Key<Map<String, String>> STATED = CallOptions.Key.create("rollcall-propagated");

    private static final Context.Key<Map<String, String>> SERVED =
            Context.keyWithDefault("rollcall-propagated", Map.of());

    private final List<String> names;

    /** @throws IllegalArgumentException if gRPC permits no such name, or only bytes under it */
    public PropagatedMetadata(String... names) {
        this.names = Arrays.stream(names)
                .map(name ->
                        Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER).name())
                .toList();
    }

    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        Map<String, String> served = new LinkedHashMap<>();
        for (String name : names) {
            String value = MetadataValues.get(headers, name);
            if (value != null) {
                served.put(name, value);
            }
        }
        return serve(served, call, headers, next);
    }

    /** Serves a call whose handler's own calls take {@code values}. */
    public static <Q, R> ServerCall.Listener<Q> serve(
            Map<String, String> values, ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        return values.isEmpty()
                ? next.startCall(call, headers)
                : Contexts.interceptCall(Context.current().withValue(SERVED, values), call, headers, next);
    }

    /** What a call takes that this thread makes. */
    static Map<String, String> of(CallOptions options) {
        @Nullable Map<String, String> stated = options.getOption(STATED);
        return stated == null ? SERVED.get() : stated;
    }

    /** Adds {@code values} to the metadata of a call, except for names that it has. */
    static void add(Map<String, String> values, Metadata sent) {
        values.forEach((name, value) -> {
            if (MetadataValues.get(sent, name) == null) {
                MetadataValues.put(sent, name, value);
            }
        });
    }
}
