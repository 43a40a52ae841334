package io.rollcall;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.mock.MockRegistry;
import io.rollcall.model.ServiceInstance;
import io.rollcall.registration.Registration;
import io.rollcall.testing.LongTimeouts;
import io.rollcall.testing.process.ChildProcess;
import io.rollcall.testing.process.RealTime;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import okhttp3.Request;
import okhttp3.Response;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** Tests a process that has a shutdown hook of its own, next to Rollcall's. */
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "Windows has no SIGTERM")
class ShutdownHookTest {
    @AutoClose
    private final MockRegistry registry = MockRegistry.start();

    @Test
    void otherHookCanCallServicesAfterTheDeregistration() {
        assertThat(runHook(Duration.ofMinutes(10), 1)).contains("status 200").doesNotContain("failed");
    }

    @Test
    void hookThatCallsUntilRollcallClosesStillEnds() {
        assertThat(runHook(Duration.ofSeconds(1), Integer.MAX_VALUE)).contains("failed");
    }

    private Iterable<String> runHook(Duration timeout, int calls) {
        registry.upstream("users").start();
        try (ChildProcess child = ChildProcess.start(
                        Main.class, registry.uri().toString(), timeout.toString(), "" + calls)
                .awaitReady()) {
            child.terminate();
            child.awaitExit();
            assertThat(registry.instances("orders")).isEmpty();
            return child.lines();
        }
    }

    static final class Main {
        private Main() {}

        public static void main(String[] args) {
            Rollcall rollcall = LongTimeouts.builder(URI.create(args[0]))
                    .drainDelay(Duration.ZERO)
                    .outgoingCallsTimeout(Duration.parse(args[1]))
                    .build();
            Registration registration = rollcall.register(
                    ServiceInstance.named("orders").host("127.0.0.1").port(9).build());
            registration.awaitUp(Duration.ofMinutes(1));
            Runtime.getRuntime().addShutdownHook(new Thread(() -> {
                registration.close();
                callUsers(rollcall, Integer.parseInt(args[2]));
            }));
            System.out.println(ChildProcess.READY);
            RealTime.sleep(Duration.ofMinutes(10));
        }

        private static void callUsers(Rollcall rollcall, int calls) {
            Request request = new Request.Builder().url("http://users/").build();
            for (int i = 0; i < calls; i++) {
                RealTime.sleep(Duration.ofMillis(500)); // Rollcall's hook ends meanwhile.
                try (Response response = rollcall.httpClient().newCall(request).execute()) {
                    System.out.println("status " + response.code());
                } catch (IOException | IllegalStateException e) {
                    System.out.println("failed");
                    return;
                }
            }
        }
    }
}
