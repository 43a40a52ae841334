package io.rollcall.grpc;

import static io.rollcall.grpc.GreeterServer.greet;
import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.CallOptions;
import io.grpc.ServerBuilder;
import io.grpc.stub.ClientCalls;
import io.rollcall.call.Deadline;
import io.rollcall.loadbalancer.policy.ServicePolicy;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests deadline propagation through a service that uses both HTTP and gRPC. */
class DeadlinesTest {
    private final GreeterFleet fleet = new GreeterFleet();

    @AfterEach
    void close() {
        fleet.close();
    }

    /** The deadline that the handler's outgoing calls would have. */
    private final AtomicReference<Deadline> served = new AtomicReference<>();

    private void serve() throws Exception {
        GreeterServer server =
                fleet.add(GreeterServer.start("a", ServerBuilder.forPort(0).intercept(RollcallGrpc.deadlines())));
        server.answering("deadline", answer -> {
            served.set(Deadline.current());
            answer.onNext(String.valueOf(Deadline.current().remaining()));
            answer.onCompleted();
        });
        server.register(fleet.rollcall);
        fleet.rollcall.service("greeter").awaitInstances(1, Duration.ofMinutes(1));
    }

    @Test
    void fromHttpToGrpcAndBack() throws Exception {
        serve();

        String left;
        try (Deadline.Scope scope = Deadline.after(Duration.ofMinutes(1)).open()) {
            left = greet(fleet.channel(), "deadline");
        }

        assertThat(Duration.parse(left)).isBetween(Duration.ofSeconds(20), Duration.ofMinutes(1));
        assertThat(greet(fleet.channel(), "deadline")).isEqualTo("null");
    }

    @Test
    void earlierDeadlineTakesPrecedence() throws Exception {
        serve();
        CallOptions brief = CallOptions.DEFAULT.withDeadlineAfter(30, TimeUnit.SECONDS);

        String left;
        try (Deadline.Scope scope = Deadline.after(Duration.ofMinutes(10)).open()) {
            left = ClientCalls.blockingUnaryCall(fleet.channel(), GreeterServer.GREET, brief, "deadline");
        }

        assertThat(Duration.parse(left)).isLessThanOrEqualTo(Duration.ofSeconds(30));
    }

    @Test
    void timeoutOfPolicyIsDeadlineOfUnaryCall() throws Exception {
        serve();
        fleet.rollcall
                .service("greeter")
                .setPolicy(
                        ServicePolicy.builder().timeout(Duration.ofMinutes(1)).build());

        assertThat(Duration.parse(greet(fleet.channel(), "deadline")))
                .isBetween(Duration.ofSeconds(1), Duration.ofMinutes(1));
    }

    @Test
    void deadlineIsLiftedWhenResponseIsComplete() throws Exception {
        serve();
        CallOptions limited = CallOptions.DEFAULT.withDeadlineAfter(1, TimeUnit.MINUTES);

        ClientCalls.blockingUnaryCall(fleet.channel(), GreeterServer.GREET, limited, "deadline");

        assertThat(served.get())
                .isNotSameAs(Deadline.none())
                .extracting(Deadline::remaining)
                .isNull();
    }
}
