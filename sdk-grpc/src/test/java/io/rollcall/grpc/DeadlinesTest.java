package io.rollcall.grpc;

import static io.rollcall.grpc.GreeterServer.greet;
import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.Context;
import io.grpc.ServerBuilder;
import io.grpc.stub.ClientCalls;
import io.rollcall.call.Deadline;
import io.rollcall.loadbalancer.policy.ServicePolicy;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests deadline propagation through a service that uses both HTTP and gRPC. */
class DeadlinesTest {
    @AutoClose
    private final GreeterFleet fleet = new GreeterFleet();

    /** The deadline that the handler's outgoing calls would have. */
    private final AtomicReference<Deadline> handlerDeadline = new AtomicReference<>();

    private GreeterServer startServer() throws Exception {
        GreeterServer server =
                fleet.add(GreeterServer.start("a", ServerBuilder.forPort(0).intercept(RollcallGrpc.deadlines())));
        server.onRequest("deadline", response -> {
            handlerDeadline.set(Deadline.current());
            response.onNext(String.valueOf(Deadline.current().remaining()));
            response.onCompleted();
        });
        server.register(fleet.rollcall);
        fleet.rollcall.service("greeter").awaitInstances(1, Duration.ofMinutes(1));
        return server;
    }

    @Test
    void propagatesDeadlineBetweenHttpAndGrpc() throws Exception {
        startServer();

        String timeLeft;
        try (Deadline.Scope scope = Deadline.after(Duration.ofMinutes(1)).open()) {
            timeLeft = greet(fleet.channel(), "deadline");
        }

        assertThat(Duration.parse(timeLeft)).isBetween(Duration.ofSeconds(20), Duration.ofMinutes(1));
        assertThat(greet(fleet.channel(), "deadline")).isEqualTo("null");
    }

    @Test
    void earlierDeadlineTakesPrecedence() throws Exception {
        startServer();
        CallOptions options = CallOptions.DEFAULT.withDeadlineAfter(30, TimeUnit.SECONDS);

        String timeLeft;
        try (Deadline.Scope scope = Deadline.after(Duration.ofMinutes(10)).open()) {
            timeLeft = ClientCalls.blockingUnaryCall(fleet.channel(), GreeterServer.GREET, options, "deadline");
        }

        assertThat(Duration.parse(timeLeft)).isLessThanOrEqualTo(Duration.ofSeconds(30));
    }

    @Test
    void timeoutOfPolicyIsDeadlineOfUnaryCall() throws Exception {
        startServer();
        fleet.rollcall
                .service("greeter")
                .setPolicy(
                        ServicePolicy.builder().timeout(Duration.ofMinutes(1)).build());

        assertThat(Duration.parse(greet(fleet.channel(), "deadline")))
                .isBetween(Duration.ofSeconds(1), Duration.ofMinutes(1));
    }

    @ParameterizedTest
    @CsvSource({
        "current, true",
        "fork, false",
        "root, false",
        "fork on other thread, false",
        "other thread, true",
        "fork with new deadline, true"
    })
    void grpcContextDecidesWhetherHandlerPassesDeadlineOn(String context, boolean hasDeadline) throws Exception {
        GreeterServer server = startServer();
        Channel channel = fleet.channel();
        server.onRequest(
                "forward",
                response -> runIn(context, () -> {
                    response.onNext(greet(channel, "deadline"));
                    response.onCompleted();
                }));
        CallOptions options = CallOptions.DEFAULT.withDeadlineAfter(1, TimeUnit.MINUTES);

        String timeLeft = ClientCalls.blockingUnaryCall(channel, GreeterServer.GREET, options, "forward");

        assertThat(timeLeft).startsWith(hasDeadline ? "PT" : "null");
    }

    private static void runIn(String context, Runnable task) {
        Context fork = Context.current().fork();
        switch (context) {
            case "current" -> task.run();
            case "fork" -> fork.run(task);
            case "root" -> Context.ROOT.run(task);
            case "fork on other thread" -> new Thread(fork.wrap(withDeadline(Deadline.current(), task))).start();
            case "other thread" -> new Thread(withDeadline(Deadline.current(), task)).start();
            case "fork with new deadline" -> fork.run(withDeadline(Deadline.after(Duration.ofMinutes(1)), task));
            default -> throw new IllegalArgumentException(context);
        }
    }

    private static Runnable withDeadline(Deadline deadline, Runnable task) {
        return () -> {
            try (Deadline.Scope scope = deadline.open()) {
                task.run();
            }
        };
    }

    @Test
    void disablesDeadlineWhenResponseIsComplete() throws Exception {
        startServer();
        CallOptions options = CallOptions.DEFAULT.withDeadlineAfter(1, TimeUnit.MINUTES);

        ClientCalls.blockingUnaryCall(fleet.channel(), GreeterServer.GREET, options, "deadline");

        assertThat(handlerDeadline.get())
                .isNotSameAs(Deadline.none())
                .extracting(Deadline::remaining)
                .isNull();
    }
}
