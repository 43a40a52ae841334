package io.rollcall.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rollcall.mock.MockRegistry;
import io.rollcall.mock.instance.RegisteredInstance;
import io.rollcall.mock.instance.RegisteredStatus;
import io.rollcall.mock.request.Operation;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;

class RegisterCommandTest {
    private final Terminal terminal = new Terminal();

    @Test
    void keepsRegistrationUntilStopped() {
        try (MockRegistry registry = MockRegistry.start();
                Terminal.Running register = terminal.start(
                        ("register order-service --port 8080 --host localhost --no-port-check --id o-1 --version 1.4.0 --env prod"
                                        + " --zone eu-1a --weight 50 --metadata team=shop --registry " + registry.uri())
                                .split(" "))) {
            terminal.awaitOut("registered");

            RegisteredInstance instance = registry.instances("order-service").get(0);
            assertThat(instance.id()).isEqualTo("o-1");
            assertThat(instance.ip() + ":" + instance.port()).isEqualTo("localhost:8080");
            assertThat(instance.metadata())
                    .containsAllEntriesOf(
                            Map.of("version", "1.4.0", "env", "prod", "zone", "eu-1a", "weight", "50", "team", "shop"));
            assertThat(register.stop()).isZero();
            assertThat(registry.instances()).isEmpty();
        }
    }

    @Test
    @SuppressWarnings("try") // it only has to run
    void printsRegistrationAsJson() {
        try (MockRegistry registry = MockRegistry.start();
                Terminal.Running register = terminal.start(
                        "register",
                        "a",
                        "--port",
                        "81",
                        "--json",
                        "--registry",
                        registry.uri().toString())) {
            terminal.awaitOut("}}");

            assertThat(terminal.lastJson().get("instance").get("host").asString())
                    .isEqualTo(registry.instances("a").get(0).ip());
        }
    }

    @Test
    void reportsDownWhileProcessIsDead() throws IOException {
        ServerSocket process = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
        try (MockRegistry registry =
                        MockRegistry.builder().ttl(Duration.ofSeconds(2)).start();
                Terminal.Running register = terminal.start(("register a --host 127.0.0.1 --port "
                                + process.getLocalPort() + " --registry " + registry.uri())
                        .split(" "))) {
            process.accept().close();

            process.close();

            await().untilAsserted(() -> assertThat(registry.instances("a"))
                    .extracting(RegisteredInstance::status)
                    .containsExactly(RegisteredStatus.DOWN));
            assertThat(register.stop()).isZero();
        }
    }

    @Test
    void needsNoPermissionToListServices() {
        try (MockRegistry registry = MockRegistry.start()) {
            registry.faults().on(Operation.SERVICES).respond(403).untilCleared();
            try (Terminal.Running register = terminal.start(
                    "register",
                    "a",
                    "--port",
                    "81",
                    "--registry",
                    registry.uri().toString())) {
                terminal.awaitOut("registered");

                assertThat(register.stop()).isZero();
            }
        }
    }
}
