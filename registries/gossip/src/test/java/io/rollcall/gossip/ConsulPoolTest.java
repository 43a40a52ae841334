package io.rollcall.gossip;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.awaitility.Awaitility.await;

import io.rollcall.model.ServiceInstance;
import io.rollcall.registry.BackendContext;
import io.rollcall.registry.RegistryBackend;
import io.rollcall.testing.process.Prerequisite;
import io.rollcall.testing.process.ServerProcess;
import io.rollcall.time.TimeSource;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests joining the LAN gossip pool of Consul agents. */
@Tag("process")
class ConsulPoolTest {
    /**
     * In development mode, Consul suspects a member that pauses for 100 ms. If the member's refutation arrives after
     * its leave intent, Consul discards the intent and lists the member as failed.
     */
    private static final String LONG_PROBE_TIMEOUT =
            "-hcl=gossip_lan { probe_interval = \"2m\" probe_timeout = \"1m\" }";

    private static Path consul() {
        return Prerequisite.program(
                "consul", "ROLLCALL_CONSUL_DIR", "consul-1.8.7", "registries/consul/install-consul.sh");
    }

    private static String members(int port) throws IOException {
        Process members = new ProcessBuilder(
                        consul().toString(), "members", "-detailed", "-http-addr=127.0.0.1:" + port)
                .redirectErrorStream(true)
                .start();
        return new String(members.getInputStream().readAllBytes(), UTF_8);
    }

    @Test
    void agentListsOurMemberUntilItLeaves() {
        int http = ServerProcess.freePort();
        int serf = ServerProcess.freePort();
        BackendContext context = BackendContext.of(TimeSource.system(), Duration.ofSeconds(10));
        try (ServerProcess agent = new ServerProcess(ConsulPoolTest::consul)
                        .with("agent", "-dev", "-bind=127.0.0.1", "-http-port=" + http, "-serf-lan-port=" + serf)
                        .with("-server-port=" + ServerProcess.freePort(), "-serf-wan-port=-1", "-dns-port=-1")
                        .with("-grpc-port=-1", "-node=server", LONG_PROBE_TIMEOUT);
                RegistryBackend backend = new GossipRegistryProvider()
                        .create(URI.create("gossip://127.0.0.1:" + serf + "?name=ours"), context)) {
            agent.launch();
            agent.awaitReady(() -> members(http).contains("server"));

            backend.register(ServiceInstance.named("orders")
                    .id("o-1")
                    .host("127.0.0.1")
                    .port(8080)
                    .build());
            await().until(() -> members(http).matches("(?s).*ours .* alive .*service=orders.*"));
            backend.close();

            await().until(() -> members(http).matches("(?s).*ours .* left .*"));
        }
    }
}
