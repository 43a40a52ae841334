package io.rollcall.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.mock.MockRegistry;
import io.rollcall.mock.instance.RegisteredInstance;
import io.rollcall.mock.request.Operation;
import java.util.Map;
import org.junit.jupiter.api.Test;

class RegisterCommandTest {
    private final Terminal terminal = new Terminal();

    @Test
    void keepsRegistrationUntilStopped() {
        try (MockRegistry registry = MockRegistry.start();
                Terminal.Running register = terminal.start(
                        ("register order-service --port 8080 --host 10.0.0.7 --id o-1 --version 1.4.0 --env prod"
                                        + " --zone eu-1a --weight 50 --metadata team=shop --registry " + registry.uri())
                                .split(" "))) {
            terminal.awaitOut("registered");

            RegisteredInstance instance = registry.instances("order-service").get(0);
            assertThat(instance.id()).isEqualTo("o-1");
            assertThat(instance.ip() + ":" + instance.port()).isEqualTo("10.0.0.7:8080");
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
