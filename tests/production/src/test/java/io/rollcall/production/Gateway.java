package io.rollcall.production;

import static io.rollcall.production.Waits.waitFor;

import io.rollcall.testing.process.ChildProcess;
import io.rollcall.testing.process.ServerProcess;
import java.nio.file.Path;
import java.util.List;
import okhttp3.Request;

/** A process of the example gateway, which forwards the calls to the order service. Thread-safe. */
final class Gateway extends Workload implements AutoCloseable {
    private static final Path JAR = Path.of("../../examples/gateway/target/gateway.jar");

    private final int port = ServerProcess.freePort();
    private final Path logFile;
    private final ChildProcess process;

    /** Starts the process without waiting. */
    Gateway(ConsulCluster consul, Path logFile) {
        this.logFile = logFile;
        process = ChildProcess.startJar(
                JAR,
                Application.JVM_OPTIONS,
                "--rollcall.registry=consul://" + consul.agentAddress(),
                "--rollcall.token=" + consul.token(),
                "--rollcall.registration.enabled=false",
                "--server.address=127.0.0.1",
                "--server.port=" + port);
    }

    void awaitFirstCall() {
        waitFor("a call through the gateway")
                .failFast("the gateway has exited", () -> !process.isAlive())
                .until(() -> get("/orders/first").status() == 200);
    }

    /** The example has no probes. */
    @Override
    boolean isReady() {
        return process.isAlive();
    }

    @Override
    Request.Builder request(String path) {
        return new Request.Builder().url("http://127.0.0.1:" + port + path).header("Connection", "close");
    }

    @Override
    List<String> output() {
        return process.lines();
    }

    @Override
    public void close() {
        process.close();
        TextFiles.write(logFile, String.join("\n", output()));
    }
}
