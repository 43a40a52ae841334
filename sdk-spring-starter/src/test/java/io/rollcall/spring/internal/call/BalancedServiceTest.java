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
    private static final Duration LIMIT = Duration.ofMillis(300);

    @Test
    @Timeout(60)
    void reactiveCallHonorsTimeoutsIfRegistryIsUnresponsive() throws IOException {
        try (ServerSocket silent = new ServerSocket(0, 100, InetAddress.getLoopbackAddress());
                Rollcall rollcall = Rollcall.builder()
                        .registry("http://127.0.0.1:" + silent.getLocalPort())
                        .registryTimeout(Duration.ofMinutes(5))
                        .service("bounded", policy -> policy.timeout(LIMIT))
                        .build()) {
            Context served = Context.of(ReactiveCaller.DEADLINE, Deadline.after(LIMIT));

            assertThatThrownBy(() ->
                            BalancedService.ready(rollcall.service("bounded")).block())
                    .isInstanceOf(RegistryException.class)
                    .hasMessageContaining("did not respond within 300ms, the timeout of the call");
            assertThatThrownBy(() -> BalancedService.ready(rollcall.service("orders"))
                            .contextWrite(served)
                            .block())
                    .isInstanceOf(RegistryException.class)
                    .hasMessageContaining("the timeout of the call");
        }
    }
}
