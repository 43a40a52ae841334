package io.rollcall.grpc;

import io.grpc.CallOptions;
import io.grpc.ManagedChannelBuilder;
import io.grpc.ServerInterceptor;
import io.rollcall.Rollcall;
import io.rollcall.grpc.internal.CallInterceptor;
import io.rollcall.grpc.internal.DeadlineInterceptor;
import io.rollcall.grpc.internal.GrpcCall;
import io.rollcall.grpc.internal.InstanceBalancerProvider;
import io.rollcall.grpc.internal.PropagatedMetadata;
import io.rollcall.grpc.internal.ServiceResolverProvider;
import io.rollcall.model.Experimental;
import io.rollcall.model.RequestContext;

/**
 * Channels of grpc-java to services that Rollcall finds and balances:
 *
 * <pre>{@code
 * ManagedChannel channel = RollcallGrpc.channel(rollcall, "greeter").usePlaintext().build();
 * GreeterGrpc.GreeterBlockingStub greeter = GreeterGrpc.newBlockingStub(channel);
 * }</pre>
 *
 * <p>Rollcall picks an instance for each call, by the policy of the service; a call's metadata are to routes what the
 * headers of a request are. A stream stays with its instance. docs/integrations/grpc.md lists which status counts as which outcome.
 *
 * <p>gRPC makes the retries, if the channel's service config asks for them; each takes an instance that the call has
 * not tried. The classes of grpc-java behind this are experimental there, and so is this.
 *
 * <p>Stateless.
 *
 * @since 0.1
 */
@Experimental
public final class RollcallGrpc {
    /** The scheme of targets: {@code rollcall:///greeter}. */
    public static final String SCHEME = ServiceResolverProvider.SCHEME;

    /** The name of the load balancing policy, for service configs. */
    public static final String POLICY = InstanceBalancerProvider.POLICY;

    /**
     * The option of a call that has its key for hash strategies, and attributes that precede its metadata:
     *
     * <pre>{@code
     * greeter.withOption(RollcallGrpc.CONTEXT, RequestContext.keyed(userId)).sayHello(request);
     * }</pre>
     */
    public static final CallOptions.Key<RequestContext> CONTEXT = GrpcCall.CONTEXT;

    private RollcallGrpc() {}

    /**
     * Starts a channel to {@code service}. With TLS, certificates are expected to have the service's name, or the one
     * in the instance's metadata {@code tls.name}.
     *
     * @throws IllegalArgumentException if the name is not 1 to 128 characters of {@code A-Za-z0-9._:@-}; from
     *     {@code build()}
     */
    public static ManagedChannelBuilder<?> channel(Rollcall rollcall, String service) {
        return balance(ManagedChannelBuilder.forTarget(SCHEME + ":///" + service), rollcall);
    }

    /**
     * Has Rollcall balance a channel that you build yourself, such as one with credentials:
     *
     * <pre>{@code
     * RollcallGrpc.balance(Grpc.newChannelBuilder("rollcall:///greeter", credentials), rollcall).build();
     * }</pre>
     *
     * <p>A default service config is kept, with its retries. If it names a load balancing policy, that one holds. Add
     * an interceptor that sets a default deadline after this: gRPC runs the last one first, and one that runs later
     * sees the deadline of the request being served.
     *
     * @param builder for a target {@code rollcall:///NAME}
     * @return the same builder
     */
    public static <B extends ManagedChannelBuilder<?>> B balance(B builder, Rollcall rollcall) {
        builder.setNameResolverArg(ServiceResolverProvider.ROLLCALL, rollcall);
        builder.defaultLoadBalancingPolicy(POLICY);
        CallInterceptor interceptor = new CallInterceptor(rollcall);
        builder.setNameResolverArg(CallInterceptor.KEY, interceptor);
        builder.intercept(interceptor);
        return builder;
    }

    /**
     * For servers: calls of other services that a handler makes, by HTTP or by gRPC, end with the deadline of the call
     * being served. Binds it as {@link io.rollcall.call.Deadline#current()}.
     */
    public static ServerInterceptor deadlines() {
        return DeadlineInterceptor.INSTANCE;
    }

    /**
     * For servers: balanced gRPC calls that a handler makes take these metadata from the call being served, such as the
     * one that names its lane. They are in gRPC's {@link io.grpc.Context}, so work on another thread has them if it
     * runs in that context.
     *
     * @param names such as {@code x-lane}
     * @throws IllegalArgumentException if gRPC permits no such name, or only bytes under it
     */
    public static ServerInterceptor propagation(String... names) {
        return new PropagatedMetadata(names);
    }
}
