package io.rollcall.grpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.grpc.Channel;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.rollcall.Rollcall;
import io.rollcall.RollcallBuilder;
import io.rollcall.event.InstrumentationListener;
import io.rollcall.mock.MockRegistry;
import io.rollcall.model.Outcome;
import io.rollcall.model.ServiceInstance;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** A registry, a caller and the servers of a test, all on loopback addresses. */
final class GreeterFleet implements AutoCloseable {
    final MockRegistry registry = MockRegistry.start();
    final List<String> outcomes = new CopyOnWriteArrayList<>();
    final Rollcall rollcall;
    private final List<GreeterServer> servers = new ArrayList<>();
    private final List<ManagedChannel> channels = new ArrayList<>();

    GreeterFleet() {
        this(builder -> {});
    }

    GreeterFleet(Consumer<RollcallBuilder> options) {
        this(null, options);
    }

    /**
     * Creates the fleet.
     *
     * @param registryUri the URL of another registry, or null
     */
    GreeterFleet(@Nullable URI registryUri, Consumer<RollcallBuilder> options) {
        RollcallBuilder builder = Rollcall.builder()
                .registry((registryUri == null ? registry.uri() : registryUri).toString())
                .registryTimeout(Duration.ofMinutes(1))
                .lookupTimeout(Duration.ofMinutes(1))
                .drainDelay(Duration.ZERO)
                .listener(new InstrumentationListener() {
                    @Override
                    public void onFinished(ServiceInstance instance, Outcome outcome) {
                        outcomes.add(instance.id() + " " + outcome);
                    }
                });
        options.accept(builder);
        rollcall = builder.build();
    }

    GreeterServer startServer(String name) throws IOException {
        return startServer(name, instance -> instance);
    }

    /** Starts a server, and waits until the caller has discovered it. */
    GreeterServer startServer(String name, UnaryOperator<ServiceInstance.Builder> customizer) throws IOException {
        GreeterServer server = add(GreeterServer.start(name));
        server.register(rollcall, customizer);
        rollcall.service("greeter").awaitInstances(servers.size(), Duration.ofMinutes(1));
        return server;
    }

    GreeterServer add(GreeterServer server) {
        servers.add(server);
        return server;
    }

    ManagedChannel channel() {
        return channel(builder -> {});
    }

    ManagedChannel channel(Consumer<ManagedChannelBuilder<?>> options) {
        ManagedChannelBuilder<?> builder =
                RollcallGrpc.channel(rollcall, "greeter").usePlaintext();
        options.accept(builder);
        ManagedChannel channel = builder.build();
        channels.add(channel);
        return channel;
    }

    /** Returns a service config that enables gRPC's retries. */
    static Map<String, Object> retries(String... codes) {
        Map<String, Object> policy = Map.of(
                "maxAttempts",
                4.0,
                "initialBackoff",
                "0.01s",
                "maxBackoff",
                "0.1s",
                "backoffMultiplier",
                2.0,
                "retryableStatusCodes",
                List.of(codes));
        return Map.of("methodConfig", List.of(Map.of("name", List.of(Map.of()), "retryPolicy", policy)));
    }

    /** Makes sequential calls, and counts the responses of each server. */
    static Map<String, Integer> call(Channel channel, int count) {
        Map<String, Integer> countByServer = new TreeMap<>();
        for (int i = 0; i < count; i++) {
            countByServer.merge(GreeterServer.greet(channel), 1, Integer::sum);
        }
        return countByServer;
    }

    /** Makes calls until each named server has responded. Connecting can be slow on a busy machine. */
    static void callAll(Channel channel, String... servers) {
        await().untilAsserted(() -> assertThat(call(channel, 40)).containsOnlyKeys(servers));
    }

    @Override
    public void close() {
        channels.forEach(ManagedChannel::shutdownNow);
        rollcall.close();
        servers.forEach(GreeterServer::close);
        registry.close();
    }
}
