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
                Observation observation = observations.getCurrentObservation();
                if (observation != null) {
                    GrpcCall.observeAttempts(options, instance -> tagInstance(instance, observation));
                }
                super.start(listener, headers);
            }
        };
    }

    private static void tagInstance(ServiceInstance instance, Observation observation) {
        observation
                .highCardinalityKeyValue("instance.id", instance.id())
                .highCardinalityKeyValue("network.peer.address", instance.host());
    }
}
