package io.rollcall.spring.internal.call;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rollcall.Rollcall;
import io.rollcall.call.Deadline;
import io.rollcall.registry.RegistryException;
import io.rollcall.spring.internal.propagation.ReactiveCaller;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import reactor.util.context.Context;

class BalancedServiceTest {
    private static final Duration CALL_TIMEOUT = Duration.ofMillis(300);

    @Test
    @Timeout(60)
    void reactiveCallHonorsTimeoutsIfRegistryIsUnresponsive() throws IOException {
        try (ServerSocket unresponsiveServer = new ServerSocket(0, 100, InetAddress.getLoopbackAddress());
                Rollcall rollcall = Rollcall.builder()
                        .registry("http://127.0.0.1:" + unresponsiveServer.getLocalPort())
                        .registryTimeout(Duration.ofMinutes(5))
                        .service("bounded", policy -> policy.timeout(CALL_TIMEOUT))
                        .build()) {
            Context deadlineContext = Context.of(ReactiveCaller.DEADLINE, Deadline.after(CALL_TIMEOUT));

            assertThatThrownBy(() ->
                            BalancedService.ready(rollcall.service("bounded")).block())
                    .isInstanceOf(RegistryException.class)
                    .hasMessageContaining("did not respond within 300ms, the timeout of the call");
            assertThatThrownBy(() -> BalancedService.ready(rollcall.service("orders"))
                            .contextWrite(deadlineContext)
                            .block())
                    .isInstanceOf(RegistryException.class)
                    .hasMessageContaining("the timeout of the call");
        }
    }
}
