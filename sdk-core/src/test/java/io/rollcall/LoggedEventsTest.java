package io.rollcall;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rollcall.loadbalancer.policy.ServicePolicies;
import io.rollcall.loadbalancer.policy.ServicePolicy;
import io.rollcall.mock.MockRegistry;
import io.rollcall.model.InstanceStatus;
import io.rollcall.model.Outcome;
import io.rollcall.model.RequestContext;
import io.rollcall.model.ServiceInstance;
import io.rollcall.registration.Registration;
import io.rollcall.testing.process.ChildProcess;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Reads the real log of a process that has no listeners. */
@Tag("process")
class LoggedEventsTest {
    static final class Application {
        public static void main(String[] args) throws Exception {
            Duration timeout = Duration.ofMinutes(1);
            try (Rollcall rollcall = Rollcall.builder()
                    .registry(args[0])
                    .registryTimeout(timeout)
                    .lookupTimeout(timeout)
                    .failFast(true)
                    .drainDelay(Duration.ZERO)
                    .build()) {
                Registration registration = rollcall.register(ServiceInstance.named("orders")
                        .id("o-1")
                        .host("127.0.0.1")
                        .port(8080)
                        .status(InstanceStatus.STARTING)
                        .build());
                registration.update(instance -> instance.status(InstanceStatus.UP));
                registration.awaitUp(timeout);

                DiscoveredService users = rollcall.service("users");
                users.select(RequestContext.empty(), users.instances().get(0))
                        .orElseThrow()
                        .complete(Outcome.CONNECTION_REFUSED);
                for (int i = 0; i < 2; i++) {
                    rollcall.setPolicies(ServicePolicies.defaults()
                            .with(Map.of(
                                    "users",
                                    ServicePolicy.builder().strategy("random").build())));
                }
                Thread.currentThread().join(); // The test stops this process when it has read the lines.
            }
        }
    }

    @Test
    void announcesNoRetryIfRegistrationFailsFast() {
        List<String> options = List.of("-Dorg.slf4j.simpleLogger.log.io.rollcall.internal.lease=debug");
        try (ChildProcess application = ChildProcess.start(Application.class, options, "http://127.0.0.1:1")) {
            application.awaitLine("Exception in thread \"main\" io.rollcall.registry.RegistryException");

            assertThat(application.lines())
                    .noneMatch(line -> line.contains("Retrying"))
                    .anyMatch(line -> line.contains("orders/o-1: REGISTER failed: "));
        }
    }

    @Test
    void logsStatusEjectionAndNewPoliciesOnLogThread() {
        List<String> options = List.of(
                "-Dorg.slf4j.simpleLogger.log.io.rollcall.events=info", "-Dorg.slf4j.simpleLogger.showThreadName=true");
        try (MockRegistry registry = MockRegistry.start()) {
            registry.add("users", "http://127.0.0.1:1", instance -> instance.id("u-1"));
            registry.add("users", "http://127.0.0.1:2", instance -> instance.id("u-2"));

            try (ChildProcess application = ChildProcess.start(
                    Application.class, options, registry.uri().toString())) {
                await().atMost(Duration.ofMinutes(1))
                        .untilAsserted(() -> assertThat(application.lines())
                                .filteredOn(line -> line.contains("[rollcall-log-"))
                                .satisfiesExactlyInAnyOrder(
                                        line -> assertThat(line).endsWith("orders/o-1 is UP"),
                                        line -> assertThat(line).contains("users/u-1 at 127.0.0.1:1 is ejected: "),
                                        line -> assertThat(line).endsWith("Applied new policies to users")));
            }
        }
    }
}
