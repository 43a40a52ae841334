package io.rollcall.gossip;

import static io.rollcall.testing.process.TestTimeouts.AWAIT_TIMEOUT;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.awaitility.Awaitility.await;

import io.rollcall.testing.process.Prerequisite;
import io.rollcall.testing.process.RegistryServer;
import io.rollcall.testing.process.ServerProcess;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** A Serf agent process on free loopback ports, which test members use as their seed. This class is not thread-safe. */
final class SerfAgent implements RegistryServer {

    private final String name;
    private final int port = ServerProcess.freePort();
    private final String rpc = "-rpc-addr=127.0.0.1:" + ServerProcess.freePort();
    private final ServerProcess process = new ServerProcess(SerfAgent::program);

    private final List<SerfAgent> extraAgents = new ArrayList<>();

    private SerfAgent(String name) {
        this.name = name;
    }

    private static Path program() {
        return Prerequisite.program("serf", "ROLLCALL_SERF_DIR", "serf-0.9", "registries/gossip/install-serf.sh");
    }

    /**
     * Starts an agent.
     *
     * @param options the options for {@code serf agent}
     */
    static SerfAgent start(String name, String... options) {
        SerfAgent agent = new SerfAgent(name);
        agent.process
                .with("agent", "-node=" + name, "-bind=127.0.0.1:" + agent.port, agent.rpc, "-log-level=debug")
                .with(options);
        agent.restart();
        return agent;
    }

    int port() {
        return port;
    }

    /** Runs a {@code serf} command against this agent and returns its output. */
    String command(String command, String... arguments) {
        List<String> line = new ArrayList<>(List.of(program().toString(), command, rpc));
        line.addAll(List.of(arguments));
        try {
            Process serf = new ProcessBuilder(line).redirectErrorStream(true).start();
            String output = new String(serf.getInputStream().readAllBytes(), UTF_8);
            if (serf.waitFor() != 0) {
                throw new IllegalStateException(line + ": " + output);
            }
            return output;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Waits until {@code serf members} prints a line that contains all of {@code parts}. */
    String awaitMember(String... parts) {
        return await(String.join(" ", parts) + " at " + name)
                .atMost(AWAIT_TIMEOUT)
                .until(
                        () -> command("members")
                                .lines()
                                .filter(line -> List.of(parts).stream().allMatch(line::contains))
                                .findFirst(),
                        java.util.Optional::isPresent)
                .orElseThrow();
    }

    @Override
    public URI uri() {
        return URI.create("gossip://127.0.0.1:" + port);
    }

    @Override
    public void kill() {
        process.kill();
    }

    @Override
    public void restart() {
        process.launch();
        process.awaitReady(() -> command("members").contains(name));
    }

    @Override
    public void restartEmpty() {
        restart();
    }

    @Override
    public boolean keepsData() {
        return false;
    }

    @Override
    public boolean isNeeded() {
        return false;
    }

    @Override
    public void addIllegalEntry(String service) {
        extraAgents.add(start("illegal", "-tag=service=" + service, "-tag=port=none", "-join=127.0.0.1:" + port));
        awaitMember("illegal");
    }

    @Override
    public void close() {
        extraAgents.forEach(SerfAgent::close);
        process.close();
    }
}
