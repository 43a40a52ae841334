package io.rollcall.grpc.spring;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationRegistry;
import io.rollcall.grpc.internal.GrpcCall;
import io.rollcall.model.ServiceInstance;

/** Adds the instance of the last attempt to the Micrometer observation of a balanced call. Thread-safe. */
record ObservedInstance(ObservationRegistry observations) implements ClientInterceptor {
    @Override
    public <Q, R> ClientCall<Q, R> interceptCall(MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
        return new SimpleForwardingClientCall<>(next.newCall(method, options)) {
            @Override
            public void start(Listener<R> listener, Metadata headers) {
                Observation call = observations.getCurrentObservation();
                if (call != null) {
                    GrpcCall.observe(options, instance -> add(instance, call));
                }
                super.start(listener, headers);
            }
        };
    }

    private static void add(ServiceInstance instance, Observation call) {
        call.highCardinalityKeyValue("instance.id", instance.id())
                .highCardinalityKeyValue("network.peer.address", instance.host());
    }
}
