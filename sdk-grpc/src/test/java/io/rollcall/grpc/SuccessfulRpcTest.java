package io.rollcall.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Channel;
import io.rollcall.call.Deadline;
import io.rollcall.testing.process.CreatedExceptions;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

@Tag("extended")
@Isolated("records the exceptions of all threads")
class SuccessfulRpcTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    @Test
    void createsNoException() throws Exception {
        try (GreeterFleet fleet =
                        new GreeterFleet(builder -> builder.defaultPolicy(policy -> policy.timeout(TIMEOUT)));
                Deadline.Scope scope = Deadline.after(TIMEOUT).open()) {
            fleet.startServer("a");
            Channel channel = fleet.channel();

            assertThat(CreatedExceptions.countDuring(() -> GreeterServer.greet(channel)))
                    .isEmpty();
        }
    }
}
