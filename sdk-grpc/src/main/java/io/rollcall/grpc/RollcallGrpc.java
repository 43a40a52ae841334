package io.rollcall.grpc;

import io.grpc.CallOptions;
import io.grpc.ManagedChannelBuilder;
import io.grpc.ServerInterceptor;
import io.rollcall.Rollcall;
import io.rollcall.grpc.internal.CallInterceptor;
import io.rollcall.grpc.internal.DeadlineInterceptor;
import io.rollcall.grpc.internal.GrpcCall;
import io.rollcall.grpc.internal.InstanceBalancerProvider;
import io.rollcall.grpc.internal.PlaintextWarning;
import io.rollcall.grpc.internal.PropagatedMetadata;
import io.rollcall.grpc.internal.ServiceResolverProvider;
import io.rollcall.model.Experimental;
import io.rollcall.model.RequestContext;
import java.util.Objects;

/**
 * Creates grpc-java channels that use Rollcall for service discovery and load balancing. For example:
 *
 * <pre>{@code
 * ManagedChannel channel = RollcallGrpc.channel(rollcall, "greeter").usePlaintext().build();
 * GreeterGrpc.GreeterBlockingStub greeter = GreeterGrpc.newBlockingStub(channel);
 * }</pre>
 *
 * <p>Rollcall picks an instance for each call according to the service's policy. Routes match a call's metadata in the
 * same way as HTTP headers. A stream stays on its instance. See docs/integrations/grpc.md for how gRPC statuses map to
 * outcomes.
 *
 * <p>gRPC performs the retries if the channel's service config enables them. Each retry prefers an instance that the
 * call has not tried yet.
 *
 * <p>This class is experimental, because it relies on experimental APIs of grpc-java. It is stateless and thread-safe.
 *
 * <p>If all instances are down but still listed, the first calls wait until each connection has failed, and later calls
 * fail immediately. The channel reconnects about one second after each failed attempt, and becomes idle without calls.
 * An instance is not ejected for being {@code NOT_SERVING}, never completing a connection, or lacking the gRPC port. A
 * call in {@code Context.current().fork()} does not inherit the deadline.
 *
 * <p>If a service config names another policy, such as {@code round_robin}, {@code require} and the caller's
 * {@code env} still apply, and a strict route excludes instances. Other routes do not apply. An ejection also applies
 * to HTTP calls, and probes use the instance's main port. A channel can use an outdated address of a host name for 30
 * s. In a test, end a channel with {@code shutdownNow()}, because grpc-java 1.86 keeps a removed address for 5 s.
 *
 * @since 0.1
 */
@Experimental
public final class RollcallGrpc {
    /** The URI scheme of channel targets, as in {@code rollcall:///greeter}. */
    public static final String SCHEME = ServiceResolverProvider.SCHEME;

    /** The name of Rollcall's load balancing policy, for use in service configs. */
    public static final String POLICY = InstanceBalancerProvider.POLICY;

    /**
     * The call option that sets the hash key and routing attributes of a call. These attributes take precedence over
     * the call's metadata. For example:
     *
     * <pre>{@code
     * greeter.withOption(RollcallGrpc.CONTEXT, RequestContext.keyed(userId)).sayHello(request);
     * }</pre>
     */
    public static final CallOptions.Key<RequestContext> CONTEXT = GrpcCall.CONTEXT;

    private RollcallGrpc() {}

    /**
     * Returns a builder for a channel to {@code service}. With TLS, an instance's certificate must match the service
     * name, or the name in the instance's {@code tls.name} metadata.
     *
     * @throws IllegalArgumentException from {@code build()}, if the name is not 1 to 128 characters of
     *     {@code A-Za-z0-9._:@-}
     */
    public static ManagedChannelBuilder<?> channel(Rollcall rollcall, String service) {
        Objects.requireNonNull(rollcall, "channel: rollcall");
        Objects.requireNonNull(service, "channel: service");
        return balance(ManagedChannelBuilder.forTarget(SCHEME + ":///" + service), rollcall);
    }

    /**
     * Configures an existing channel builder to use Rollcall. Use this method for channels with credentials, for
     * example:
     *
     * <pre>{@code
     * RollcallGrpc.balance(Grpc.newChannelBuilder("rollcall:///greeter", credentials), rollcall).build();
     * }</pre>
     *
     * <p>The builder's default service config is kept, including its retries. If that service config names a load
     * balancing policy, gRPC uses the named policy instead of Rollcall's policy.
     *
     * <p>If you have an interceptor that sets a default deadline, add that interceptor after calling this method. gRPC
     * then runs your interceptor before Rollcall's interceptor. In the opposite order, Rollcall would copy the incoming
     * request's deadline to the call before your interceptor runs.
     *
     * @param builder a builder whose target is {@code rollcall:///NAME}
     * @return {@code builder}
     */
    public static <B extends ManagedChannelBuilder<?>> B balance(B builder, Rollcall rollcall) {
        Objects.requireNonNull(builder, "balance: builder");
        Objects.requireNonNull(rollcall, "balance: rollcall");
        builder.setNameResolverArg(ServiceResolverProvider.ROLLCALL, rollcall);
        builder.defaultLoadBalancingPolicy(POLICY);
        CallInterceptor interceptor = new CallInterceptor(rollcall);
        builder.setNameResolverArg(CallInterceptor.KEY, interceptor);
        builder.intercept(interceptor);
        builder.addTransportFilter(new PlaintextWarning(rollcall, interceptor));
        return builder;
    }

    /**
     * Returns a server interceptor that propagates the deadline of each incoming call. While the handler runs,
     * {@link io.rollcall.call.Deadline#current()} returns that deadline. The deadline then also applies to the
     * handler's outgoing HTTP and gRPC calls.
     */
    public static ServerInterceptor deadlines() {
        return DeadlineInterceptor.INSTANCE;
    }

    /**
     * Returns a server interceptor that propagates the named metadata. The values are copied from each incoming call to
     * the gRPC calls that the handler makes through Rollcall. The values are stored in gRPC's {@link io.grpc.Context},
     * so they are also available on other threads that run in the same context.
     *
     * @param names the metadata keys, such as {@code x-lane}
     * @throws IllegalArgumentException if a name is not a valid key for ASCII metadata
     */
    public static ServerInterceptor propagation(String... names) {
        for (String name : Objects.requireNonNull(names, "propagation: names")) {
            Objects.requireNonNull(name, "propagation: names");
        }
        return new PropagatedMetadata(names);
    }
}
