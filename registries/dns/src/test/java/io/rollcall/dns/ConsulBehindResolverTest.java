package io.rollcall.dns;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.rollcall.registry.BackendContext;
import io.rollcall.registry.RegistryBackend;
import io.rollcall.testing.process.ConsulAgent;
import io.rollcall.testing.process.Prerequisite;
import io.rollcall.testing.process.ServerProcess;
import io.rollcall.time.TimeSource;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks the advice of docs/registries/dns.md with a real Consul behind a real unbound. */
@Tag("process")
class ConsulBehindResolverTest {
    private static final BackendContext CONTEXT = BackendContext.of(TimeSource.system(), Duration.ofSeconds(30));
    private static final int INSTANCES = 100;

    @Test
    void resolverReturnsAllInstancesIfConsulSetsTheTruncateFlag() throws IOException {
        assertThat(instancesBehindResolver(true, "udp")).isEqualTo(INSTANCES);
    }

    @Test
    void tcpToTheResolverDoesNotHelpWithoutTheTruncateFlag() throws IOException {
        assertThat(instancesBehindResolver(false, "tcp")).isBetween(1, INSTANCES / 2);
    }

    @Test
    void failureForHostNameMentionsRecursors() {
        int port = ServerProcess.freePort();
        try (ConsulAgent consul = ConsulAgent.withDns(port, true)) {
            consul.registerForeign("{\"Name\":\"orders\",\"Address\":\"app01.shop.test\",\"Port\":80}");

            await().untilAsserted(() -> assertThatThrownBy(() -> instances(port, "orders", "udp"))
                    .hasMessageContainingAll("app01.shop.test", "recursors")
                    .hasMessageNotContaining("CompletionException"));
        }
    }

    private static int instancesBehindResolver(boolean enableTruncate, String transport) throws IOException {
        int consulPort = ServerProcess.freePort();
        int resolverPort = ServerProcess.freePort();
        try (ConsulAgent consul = ConsulAgent.withDns(consulPort, enableTruncate);
                ServerProcess resolver = new ServerProcess(Path.of("/usr/bin/env"))) {
            for (int i = 1; i <= INSTANCES; i++) {
                consul.registerForeign(
                        "{\"Name\":\"orders\",\"ID\":\"o-%1$d\",\"Address\":\"10.0.0.%1$d\",\"Port\":80}".formatted(i));
            }
            await().until(() -> instances(consulPort, "orders", "tcp") == INSTANCES);
            launchUnbound(resolver, resolverPort, consulPort);
            return instances(resolverPort, "orders", transport);
        }
    }

    private static void launchUnbound(ServerProcess resolver, int port, int consulPort) throws IOException {
        Path binary = Prerequisite.program(
                "unbound", "ROLLCALL_UNBOUND_DIR", "unbound-1.17", "registries/dns/install-unbound.sh");
        Path config = Files.writeString(resolver.folder().resolve("config"), """
                server:
                  interface: 127.0.0.1@%d
                  username: ""
                  directory: ""
                  pidfile: ""
                  use-syslog: no
                  module-config: "iterator"
                  do-not-query-localhost: no
                forward-zone:
                  name: "."
                  forward-addr: 127.0.0.1@%d
                """.formatted(port, consulPort));
        resolver.with("LD_LIBRARY_PATH=" + binary.getParent(), binary.toString(), "-d", "-c", config.toString());
        resolver.launch();
        resolver.awaitReady(() -> instances(port, "consul", "tcp") > 0);
    }

    private static int instances(int port, String service, String transport) {
        URI uri = URI.create("dns://127.0.0.1:" + port + "?domain=service.consul&transport=" + transport);
        try (RegistryBackend backend = new DnsRegistryProvider().create(uri, CONTEXT)) {
            return backend.fetch(service, null).orElseThrow().instances().size();
        }
    }
}
