package io.rollcall.production;

import static io.rollcall.production.Waits.waitFor;
import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.testing.process.ChildProcess;
import io.rollcall.testing.process.ServerProcess;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import okhttp3.Request;
import okhttp3.RequestBody;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** A process of the test application. Thread-safe. */
final class Application extends Workload implements AutoCloseable {
    static final Path MODULE = Path.of("../spring-apps/boot-4.2-production");

    /** These options save CPU time at startup, by avoiding full collections and the verification of classes. */
    static final List<String> JVM_OPTIONS = List.of(
            "-Xms128m", "-XX:MetaspaceSize=128m", "-XX:+UnlockDiagnosticVMOptions", "-XX:-BytecodeVerificationRemote");

    private static final JsonMapper JSON = new JsonMapper();

    private final int port = ServerProcess.freePort();
    private final int actuatorPort;
    private final Path logFile;
    private final ChildProcess process;
    private volatile Instant killTime = Instant.MAX;

    /** Starts the process without waiting. Its configuration and its log go to {@code folder}. */
    Application(String service, String yaml, Path folder) {
        Path configuration = TextFiles.write(folder.resolve("application.yaml"), yaml);
        logFile = folder.resolve("log");
        List<String> arguments = new ArrayList<>(List.of(
                "--spring.config.location=file:" + configuration,
                "--spring.application.name=" + service,
                "--server.address=127.0.0.1",
                "--server.port=" + port));
        if (yaml.contains("management.server")) {
            actuatorPort = ServerProcess.freePort();
            arguments.add("--management.server.address=127.0.0.1");
            arguments.add("--management.server.port=" + actuatorPort);
        } else {
            actuatorPort = port;
        }
        process =
                ChildProcess.startJar(MODULE.resolve("target/app.jar"), JVM_OPTIONS, arguments.toArray(String[]::new));
    }

    int port() {
        return port;
    }

    void awaitWarmUp() {
        waitFor("the startup")
                .failFast("the process has exited", () -> !process.isAlive())
                .until(() -> output().contains("warmed up"));
    }

    /** Lets the application finish its startup, and waits for its readiness probe. */
    void finishStartup() {
        continueStartup();
        waitFor("the readiness probe").until(this::isReady);
    }

    /** Lets the application finish its startup. Its port is already open. */
    void continueStartup() {
        process.writeLine("");
    }

    /** Applies the check that the page recommends for deployments. */
    void awaitRegistration() {
        waitFor("the registration")
                .untilAsserted(() ->
                        assertThat(get("/actuator/health/rollcall").body()).contains("\"UP\""));
    }

    /** Sends SIGTERM, and checks that the liveness probe does not report the drain as a failure. */
    void terminate() {
        assertThat(get(ProductionPage.LIVENESS_PATH).status()).as("liveness").isEqualTo(200);
        killTime = Instant.now().plus(ProductionPage.GRACE_PERIOD);
        process.terminate();
        waitFor("the drain").until(() -> get("/actuator/health").status() != 200);
        assertThat(get(ProductionPage.LIVENESS_PATH).status())
                .as("liveness during the drain")
                .isNotEqualTo(503);
    }

    /** Sends SIGTERM, and fails if a platform would have had to kill the process. */
    void stopWithin(Duration gracePeriod) {
        killTime = Instant.now().plus(gracePeriod);
        process.terminate();
        awaitExit();
    }

    void awaitExit() {
        waitFor("the exit").until(() -> !process.isAlive() || Instant.now().isAfter(killTime));
        assertThat(process.isAlive()).as("running after the grace period").isFalse();
        process.awaitExit();
    }

    /** Returns what the application knows about the service that it calls. */
    JsonNode discoveredService() {
        return JSON.readTree(get("/actuator/rollcall").body()).at("/services/0");
    }

    /** Returns whether the last request for the application's registration succeeded. */
    boolean reachesRegistry() {
        JsonNode registration = JSON.readTree(get("/actuator/rollcall").body()).at("/registrations/0");
        return registration.path("up").asBoolean() && !registration.has("lastError");
    }

    void publishMarker(String value) {
        post("/marker/" + value);
    }

    /** Sets how the application responds as the called service. */
    void setResponses(int status, Duration delay) {
        post("/responses/" + status + "/" + delay.toMillis());
    }

    private void post(String path) {
        assertThat(send(request(path).post(RequestBody.EMPTY)).status()).isEqualTo(200);
    }

    void freeze() {
        process.suspend();
    }

    void kill() {
        process.kill();
    }

    @Override
    Request.Builder request(String path) {
        int targetPort = path.startsWith("/actuator") ? actuatorPort : port;
        return new Request.Builder()
                .url("http://127.0.0.1:" + targetPort + path)
                .header("Connection", "close");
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
