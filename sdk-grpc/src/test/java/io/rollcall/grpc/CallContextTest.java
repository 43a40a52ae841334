package io.rollcall.grpc;

import static io.rollcall.grpc.GreeterFleet.call;
import static io.rollcall.loadbalancer.route.RequestMatch.attribute;
import static io.rollcall.loadbalancer.route.Subset.version;
import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.MetadataUtils;
import io.rollcall.loadbalancer.route.Route;
import io.rollcall.loadbalancer.strategy.Strategies;
import io.rollcall.model.RequestContext;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Tests the attributes of a call that routes and hash strategies read. */
class CallContextTest {

    /** The routes are strict, because a call would use a fallback if connecting is slow on a busy machine. */
    @Test
    void routesByMetadataAndPath() throws Exception {
        try (GreeterFleet fleet = new GreeterFleet(builder -> builder.service(
                "greeter",
                policy -> policy.route(Route.when(attribute("x-canary").is("true"))
                                .to(version("2.x"))
                                .strict())
                        .route(Route.when(attribute(RequestContext.PATH).is("/greeter.Greeter/Greet"))
                                .to(version("1.x"))
                                .strict())))) {
            fleet.startServer("old", instance -> instance.version("1.0.0"));
            fleet.startServer("new", instance -> instance.version("2.0.0"));
            Metadata canary = new Metadata();
            canary.put(Metadata.Key.of("X-Canary", Metadata.ASCII_STRING_MARSHALLER), "true");
            ManagedChannel channel = fleet.channel();
            Channel canaryChannel =
                    ClientInterceptors.intercept(channel, MetadataUtils.newAttachHeadersInterceptor(canary));

            assertThat(call(channel, 10)).containsOnlyKeys("old");
            assertThat(call(canaryChannel, 10)).containsOnlyKeys("new");
        }
    }

    @Test
    void usesFallbackOfRouteIfConnectingIsSlow() throws Exception {
        try (GreeterFleet fleet = new GreeterFleet(builder -> builder.service(
                        "greeter",
                        policy -> policy.route(
                                Route.when(attribute(RequestContext.PATH).is("/greeter.Greeter/Greet"))
                                        .to(version("1.x")))));
                ServerSocket frozenServer = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
            fleet.startServer("old", instance -> instance.version("1.0.0").port(frozenServer.getLocalPort()));
            fleet.startServer("new", instance -> instance.version("2.0.0"));
            CallOptions options = CallOptions.DEFAULT.withDeadlineAfter(1, TimeUnit.MINUTES);

            assertThat(greetAs(fleet.channel(), options)).isEqualTo("new");
        }
    }

    @Test
    void sendsSameKeyToSameInstance() throws Exception {
        try (GreeterFleet fleet =
                new GreeterFleet(builder -> builder.defaultPolicy(policy -> policy.strategy(Strategies.ringHash())))) {
            fleet.startServer("a");
            fleet.startServer("b");
            fleet.startServer("c");
            ManagedChannel channel = fleet.channel();
            CallOptions userOptions =
                    CallOptions.DEFAULT.withOption(RollcallGrpc.CONTEXT, RequestContext.keyed("user-7"));
            GreeterFleet.callAll(channel, "a", "b", "c");

            Set<String> responders = new HashSet<>();
            for (int i = 0; i < 20; i++) {
                responders.add(greetAs(channel, userOptions));
            }

            assertThat(responders).hasSize(1);
        }
    }

    private static String greetAs(Channel channel, CallOptions options) {
        return ClientCalls.blockingUnaryCall(channel, GreeterServer.GREET, options, "hello");
    }
}
