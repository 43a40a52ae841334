package io.rollcall.consul;

import static io.rollcall.consul.FakeAgent.list;
import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.model.InstanceStatus;
import io.rollcall.model.ServiceInstance;
import io.rollcall.registry.ServiceView;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the difference between an expired lease check and a failing health check. */
class LeaseCheckTest {
    private static final String LEASE = "rollcall-lease:orders:o-1";

    @RegisterExtension
    static final FakeAgent AGENT = new FakeAgent();

    private final ConsulRegistry backend = AGENT.connect("");

    @AfterEach
    void disconnect() {
        backend.close();
    }

    @Test
    void expiredLeaseIsSuspect() {
        ServiceView view = fetchWithChecks("UP", LEASE);

        assertThat(status(view)).isEqualTo(InstanceStatus.DOWN);
        assertThat(view.suspects()).containsExactly("o-1");
    }

    @Test
    void renewedLeaseIsNoSuspect() {
        ServiceView view = fetchWithChecks("UP");

        assertThat(status(view)).isEqualTo(InstanceStatus.UP);
        assertThat(view.suspects()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "UP, service:orders",
        "UP, serfHealth",
        "UP, rollcall-lease:orders:o-1 service:orders",
        "UP, rollcall-lease:orders:o-1 serfHealth",
        "UP, rollcall-lease:orders:o-1 _node_maintenance",
        "UP, rollcall-lease:orders:o-1 _service_maintenance:orders:o-1",
        "UP, rollcall-lease:orders:another",
        "DRAINING, rollcall-lease:orders:o-1 rollcall-status:orders:o-1",
        "STARTING, rollcall-lease:orders:o-1 rollcall-status:orders:o-1",
        "DOWN, rollcall-lease:orders:o-1 rollcall-status:orders:o-1"
    })
    void instanceIsNotSuspectIfOtherCheckFails(String reportedStatus, String criticalChecks) {
        ServiceView view = fetchWithChecks(reportedStatus, criticalChecks.split(" "));

        assertThat(status(view)).isEqualTo(InstanceStatus.DOWN);
        assertThat(view.suspects()).isEmpty();
    }

    @Test
    void prefersRenewedEntryToExpiredDuplicate() {
        AGENT.stubAll(list(7, "[" + entry("UP", LEASE) + "," + entry("UP") + "]"));

        ServiceView view = backend.fetch("orders", null).orElseThrow();

        assertThat(status(view)).isEqualTo(InstanceStatus.UP);
        assertThat(view.suspects()).isEmpty();
    }

    private ServiceView fetchWithChecks(String reportedStatus, String... criticalChecks) {
        AGENT.stubAll(list(7, "[" + entry(reportedStatus, criticalChecks) + "]"));
        return backend.fetch("orders", null).orElseThrow();
    }

    private static InstanceStatus status(ServiceView view) {
        assertThat(view.instances()).extracting(ServiceInstance::id).containsExactly("o-1");
        return view.instances().get(0).status();
    }

    private static String entry(String reportedStatus, String... criticalChecks) {
        StringBuilder checks = new StringBuilder("{\"CheckID\":\"any\",\"Status\":\"passing\"}");
        for (String check : criticalChecks) {
            checks.append(",{\"CheckID\":\"").append(check).append("\",\"Status\":\"critical\"}");
        }
        return """
                {"Node":{"Node":"n","Address":"10.0.0.1"},
                 "Service":{"ID":"orders:o-1","Service":"orders","Port":80,"Meta":{"rollcall-status":"%s"}},
                 "Checks":[%s]}""".formatted(reportedStatus, checks);
    }
}
