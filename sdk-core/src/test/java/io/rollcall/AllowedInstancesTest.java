package io.rollcall;

import static io.rollcall.mock.request.Operation.INSTANCES;
import static io.rollcall.testing.process.TestTimeouts.AWAIT_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;
import static org.awaitility.Awaitility.await;

import io.rollcall.call.CallRequest;
import io.rollcall.event.InstrumentationListener;
import io.rollcall.event.InvalidEntriesEvent;
import io.rollcall.loadbalancer.Explanation;
import io.rollcall.loadbalancer.Explanation.Exclusion;
import io.rollcall.loadbalancer.NoInstanceException;
import io.rollcall.mock.MockRegistry;
import io.rollcall.model.ServiceInstance;
import io.rollcall.model.ServiceSnapshot.Source;
import io.rollcall.testing.LongTimeouts;
import io.rollcall.testing.PushedSnapshots;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests how callers handle instances outside the allowed networks. */
class AllowedInstancesTest {

    @AutoClose
    private final MockRegistry registry = MockRegistry.start();

    private final List<InvalidEntriesEvent> invalidEntryEvents = new CopyOnWriteArrayList<>();

    private RollcallBuilder builder() {
        return LongTimeouts.builder(registry.uri()).listener(new InstrumentationListener() {
            @Override
            public void onInvalidEntries(InvalidEntriesEvent event) {
                invalidEntryEvents.add(event);
            }
        });
    }

    private static ServiceInstance user(String id, String host) {
        return ServiceInstance.named("users").id(id).host(host).port(8080).build();
    }

    @Test
    void excludesInstancesOutsideAllowedNetworks() {
        PushedSnapshots pushes = new PushedSnapshots();
        try (Rollcall owner = LongTimeouts.connect(registry.uri());
                Rollcall caller =
                        builder().listener(pushes).allowedNetworks("10.0.0.0/8").build()) {
            owner.register(user("in", "10.0.0.1")).awaitUp(AWAIT_TIMEOUT);
            owner.register(user("out", "192.0.2.1")).awaitUp(AWAIT_TIMEOUT);
            owner.register(user("loopback", "127.0.0.1")).awaitUp(AWAIT_TIMEOUT);
            owner.register(user("name", "users.example")).awaitUp(AWAIT_TIMEOUT);

            DiscoveredService users = caller.service("users");
            users.awaitInstances(2, AWAIT_TIMEOUT);
            assertThat(pushes.awaitPush("users", 2).instances())
                    .extracting(ServiceInstance::id)
                    .containsExactlyInAnyOrder("in", "name");

            assertThat(users.instances()).extracting(ServiceInstance::id).containsExactlyInAnyOrder("in", "name");
            assertThat(invalidEntryEvents).contains(new InvalidEntriesEvent("users", 2));
            String rule = " (expected: an address in allowedNetworks [10.0.0.0/8])";
            assertThat(users.explain().stages().get(0).exclusions())
                    .extracting(Exclusion::instance, Exclusion::reason)
                    .containsExactlyInAnyOrder(
                            tuple("out", "host: \"192.0.2.1\"" + rule),
                            tuple("loopback", "host: \"127.0.0.1\"" + rule));
        }
    }

    @Test
    void checksHostNameBeforeAnotherClientResolvesIt() throws IOException {
        CallRequest post = CallRequest.http("POST", "/orders");
        List<String> hosts = new CopyOnWriteArrayList<>();
        registry.add("users", "http://localhost:1", instance -> {});
        try (Rollcall caller = builder().allowedNetworks("10.0.0.0/8").build();
                Rollcall localCaller =
                        builder().allowedNetworks("127.0.0.0/8", "::1/128").build()) {
            DiscoveredService users = caller.service("users");

            assertThatThrownBy(() -> users.call(post, attempt -> hosts.add("blocking")))
                    .hasMessageContaining("an address in allowedNetworks [10.0.0.0/8]");
            assertThat(users.callAsync(post, attempt -> CompletableFuture.completedFuture(hosts.add("async"))))
                    .failsWithin(AWAIT_TIMEOUT);
            localCaller
                    .service("users")
                    .call(post, attempt -> hosts.add(attempt.instance().host()));

            assertThat(hosts).containsExactly("localhost");
        }
    }

    @Test
    void allowsLinkLocalAddressOnlyIfListed() {
        stubInstanceList("{\"instanceId\":\"a\",\"ip\":\"169.254.169.254\",\"port\":80,\"status\":\"UP\"}");
        try (Rollcall caller = builder().build();
                Rollcall linkLocalCaller =
                        builder().allowedNetworks("169.254.0.0/16").build()) {
            assertThat(linkLocalCaller.service("users").choose().id()).isEqualTo("a");

            DiscoveredService users = caller.service("users");
            assertThatExceptionOfType(NoInstanceException.class)
                    .isThrownBy(users::choose)
                    .withMessageContaining("register an instance that passes all of these stages")
                    .withMessageContaining("a host: \"169.254.169.254\" (expected: no link-local address, unless"
                            + " allowedNetworks names its network)");
            assertThat(invalidEntryEvents).contains(new InvalidEntriesEvent("users", 1));
        }
    }

    @Test
    void illegalEntriesAreExplained() {
        stubInstanceList("{\"instanceId\":\"a\",\"ip\":\"0.0.0.0\",\"port\":80,\"status\":\"UP\"},"
                + "{\"instanceId\":\"b\\u0000/\",\"ip\":\"10.0.0.1\",\"port\":0,\"status\":\"UP\"},"
                + "{\"instanceId\":\"c\",\"ip\":\"10.0.0.1\",\"port\":80,\"status\":\"UP\"}");
        try (Rollcall caller = builder().build()) {
            Explanation explanation = caller.service("users").explain();

            assertThat(explanation.instances()).isOne();
            assertThat(explanation.stages().get(0).instancesIn()).isEqualTo(3);
            assertThat(explanation.stages().get(0).exclusions())
                    .hasSize(2)
                    .satisfiesExactly(a -> assertThat(a.reason()).startsWith("host: \"0.0.0.0\" (expected: "), b -> {
                        assertThat(b.instance()).isEqualTo("b /");
                        assertThat(b.reason()).startsWith("id: ");
                    });
            assertThat(invalidEntryEvents).containsOnlyOnce(new InvalidEntriesEvent("users", 2));
        }
    }

    @Test
    void limitsNumberOfRejectedEntries() {
        stubInstanceList(
                "{},".repeat(1_000) + "{\"instanceId\":\"c\",\"ip\":\"10.0.0.1\",\"port\":80,\"status\":\"UP\"}");
        try (Rollcall caller = builder().build()) {
            assertThat(caller.service("users").snapshot().invalidEntries()).hasSize(32);
            assertThat(invalidEntryEvents).contains(new InvalidEntriesEvent("users", 1_000));
        }
    }

    @Test
    void storedInstancesAreChecked(@TempDir Path directory) {
        stubInstanceList("{\"instanceId\":\"in\",\"ip\":\"10.0.0.1\",\"port\":80,\"status\":\"UP\"},"
                + "{\"instanceId\":\"out\",\"ip\":\"192.0.2.1\",\"port\":80,\"status\":\"UP\"}");
        try (Rollcall firstRun = builder().snapshotDirectory(directory).build()) {
            firstRun.service("users").awaitInstances(2, AWAIT_TIMEOUT);
            Path file = directory.resolve("rollcall-users.json"); // close() waits only 2 s for the write.
            await().untilAsserted(() -> assertThat(file).exists());
        }
        registry.faults().on().respond(503).untilCleared();

        try (Rollcall secondRun = builder()
                .snapshotDirectory(directory)
                .allowedNetworks("10.0.0.0/8")
                .build()) {
            DiscoveredService users = secondRun.service("users");

            assertThat(users.choose().id()).isEqualTo("in");
            assertThat(users.snapshot().source()).isEqualTo(Source.DISK);
            assertThat(users.instances()).hasSize(1);
        }
    }

    @Test
    void ownAddressIsChecked() {
        try (Rollcall owner = builder().build()) {
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> owner.register(user("a", "169.254.0.1")))
                    .withMessageContaining("host: \"169.254.0.1\" (expected: no link-local address");
        }
    }

    /** From now on, the registry only returns this list for {@code users} and serves no watch. */
    private void stubInstanceList(String entries) {
        registry.faults().on().respond(503).untilCleared();
        registry.faults()
                .on(INSTANCES)
                .respond(
                        200,
                        "{\"serviceName\":\"users\",\"incarnation\":\"one\",\"revision\":1,\"instances\":[" + entries
                                + "]}")
                .untilCleared();
    }
}
