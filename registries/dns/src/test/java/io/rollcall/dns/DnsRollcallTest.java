package io.rollcall.dns;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.Rollcall;
import io.rollcall.RollcallBuilder;
import io.rollcall.loadbalancer.route.Route;
import io.rollcall.loadbalancer.route.Subset;
import io.rollcall.testing.Fleet;
import io.rollcall.testing.HttpInstance;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests Rollcall's public API against a real name server. */
@Tag("process")
class DnsRollcallTest {
    @RegisterExtension
    static final KnotServer KNOT = new KnotServer();

    private static RollcallBuilder clientBuilder() {
        return Rollcall.builder().registry(KNOT.uri("domain=shop.test&poll=1s").toString());
    }

    private static void publish(List<HttpInstance> instances) {
        KNOT.address("local", "127.0.0.1");
        KNOT.srv(
                "orders",
                instances.stream()
                        .map(server -> "0 0 " + server.instance().build().port() + " local")
                        .toArray(String[]::new));
    }

    @Test
    void noCallFailsDuringNameServerFaults() throws Exception {
        try (Fleet fleet = new Fleet(3, DnsRollcallTest::clientBuilder)) {
            List<HttpInstance> instances = fleet.serve();
            publish(instances);
            fleet.startCalls();

            KNOT.srv("orders");
            fleet.awaitCalls(150);
            KNOT.kill();
            fleet.awaitCalls(150);
            KNOT.launchBroken();
            fleet.awaitCalls(150);
            KNOT.repair();
            publish(instances);
            fleet.awaitCalls(150);

            assertThat(fleet.failedCalls()).isZero();
            assertThat(fleet.minKnownInstances()).isEqualTo(3);
        }
    }

    @Test
    void usesBackupPriorityIfPrimaryIsUnreachable() throws Exception {
        Route byPriority = Route.to(Subset.metadata("priority").is("10"))
                .orElse(Subset.metadata("priority").is("20"));
        try (Fleet fleet = new Fleet(3, () -> clientBuilder().service("orders", policy -> policy.route(byPriority)))) {
            List<HttpInstance> instances = fleet.serve();
            KNOT.address("local", "127.0.0.1");
            KNOT.srv(
                    "orders",
                    "10 1 " + instances.get(0).instance().build().port() + " local",
                    "10 1 " + instances.get(1).instance().build().port() + " local",
                    "20 1 " + instances.get(2).instance().build().port() + " local");
            fleet.startCalls();
            fleet.awaitCalls(100);
            assertThat(instances.get(2).requests()).hasSizeLessThan(10);

            instances.get(0).close();
            instances.get(1).close();
            fleet.awaitCalls(100);

            assertThat(fleet.failedCalls()).isZero();
            assertThat(instances.get(2).requests()).hasSizeGreaterThan(50);
        }
    }
}
