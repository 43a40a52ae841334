package io.rollcall.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.Rollcall;
import io.rollcall.model.ServiceInstance;
import io.rollcall.testing.process.ServerProcess;
import org.junit.jupiter.api.Test;

class GossipCommandTest {
    private final Terminal terminal = new Terminal();

    @Test
    void printsMembersAndServices() {
        int port = ServerProcess.freePort();
        try (Rollcall first = Rollcall.connect("gossip://127.0.0.1:" + port + "?port=" + port + "&name=first")) {
            first.register(
                    ServiceInstance.named("orders").host("127.0.0.1").port(8080).build());
            try (Terminal.Running gossip = terminal.start("gossip", "--join", "127.0.0.1:" + port)) {
                terminal.awaitOut("2 members; orders: 1");
                first.close();
                terminal.awaitOut(" left ");

                assertThat(gossip.stop()).isZero();
                assertThat(terminal.out())
                        .containsPattern("(?m)^first +127.0.0.1:" + port + " +alive +\\d+ s +orders$")
                        .containsPattern("(?m)^first +127.0.0.1:" + port + " +left ");
            }
        }
    }

    @Test
    void requiresKeyForRemoteCluster() {
        assertThat(terminal.run("gossip", "--join", "10.0.0.1")).isEqualTo(2);

        assertThat(terminal.err()).contains("keyFile=FILE");
    }
}
