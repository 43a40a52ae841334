package io.rollcall.metrics;

import static io.rollcall.testing.process.TestTimeouts.AWAIT_TIMEOUT;
import static org.awaitility.Awaitility.await;

import io.rollcall.testing.process.Prerequisite;
import io.rollcall.testing.process.ServerProcess;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import okhttp3.HttpUrl;
import okhttp3.OkHttpClient;
import okhttp3.Request;
import okhttp3.Response;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** A real Prometheus on a free port of the loopback address, which scrapes and evaluates once a second. */
final class PrometheusServer implements AutoCloseable {
    private static final JsonMapper JSON = new JsonMapper();

    private final OkHttpClient http = new OkHttpClient();
    private final int port = ServerProcess.freePort();
    private final Process process;
    private final Thread shutdownHook;

    private PrometheusServer(Path folder) throws IOException {
        this.process = new ProcessBuilder(
                        binary("prometheus"),
                        "--config.file=" + folder.resolve("prometheus.yml"),
                        "--storage.tsdb.path=" + folder.resolve("data"),
                        "--web.listen-address=127.0.0.1:" + port,
                        "--log.level=warn")
                .redirectErrorStream(true)
                .redirectOutput(folder.resolve("log").toFile())
                .start();
        this.shutdownHook = new Thread(process::destroyForcibly);
        Runtime.getRuntime().addShutdownHook(shutdownHook);
        await("Prometheus, see " + folder + "/log")
                .atMost(AWAIT_TIMEOUT)
                .ignoreExceptions()
                .until(this::isReady);
    }

    private boolean isReady() throws IOException {
        try (Response response = send("/-/ready", "", "")) {
            return response.isSuccessful();
        }
    }

    /**
     * Starts a Prometheus that evaluates {@code rules} and scrapes {@code targets}, a map from job to host and port.
     */
    static PrometheusServer start(Path folder, Map<String, String> targets, String rules) throws IOException {
        binary("prometheus");
        Files.writeString(folder.resolve("rules.yaml"), rules);
        StringBuilder config = new StringBuilder("global: {scrape_interval: 1s, evaluation_interval: 1s}\n")
                .append("rule_files: [rules.yaml]\nscrape_configs:\n");
        targets.forEach((job, target) -> config.append("  - {job_name: ")
                .append(job)
                .append(", static_configs: [{targets: [\"")
                .append(target)
                .append("\"]}]}\n"));
        Files.writeString(folder.resolve("prometheus.yml"), config);
        return new PrometheusServer(folder);
    }

    private static String binary(String name) {
        return Prerequisite.program(name, "ROLLCALL_PROMETHEUS_DIR", "prometheus", ".ci/install-prometheus")
                .toString();
    }

    /** Runs {@code promtool} and returns its exit code and output. */
    static String promtool(Path folder, String... arguments) throws IOException, InterruptedException {
        String[] command = new String[arguments.length + 1];
        command[0] = binary("promtool");
        System.arraycopy(arguments, 0, command, 1, arguments.length);
        Process tool = new ProcessBuilder(command)
                .directory(folder.toFile())
                .redirectErrorStream(true)
                .start();
        String output = new String(tool.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        return tool.waitFor() + " " + output;
    }

    /** Returns the data of a response from {@code /api/v1/…}. */
    JsonNode get(String path) {
        return data(path, "", "");
    }

    /**
     * Returns the current series of {@code expression}.
     *
     * @throws IllegalArgumentException if the expression is invalid
     */
    JsonNode query(String expression) {
        return data("query", "query", expression).get("result");
    }

    private JsonNode data(String path, String parameter, String value) {
        try (Response response = send("/api/v1/" + path, parameter, value)) {
            JsonNode body = JSON.readTree(response.body().string());
            if (!response.isSuccessful()) {
                throw new IllegalArgumentException(value + ": " + body);
            }
            return body.get("data");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private Response send(String path, String parameter, String value) throws IOException {
        HttpUrl url = HttpUrl.get("http://127.0.0.1:" + port + path)
                .newBuilder()
                .addQueryParameter(parameter, value)
                .build();
        return http.newCall(new Request.Builder().url(url).build()).execute();
    }

    @Override
    public void close() throws InterruptedException {
        process.destroy();
        if (!process.waitFor(AWAIT_TIMEOUT.toSeconds(), TimeUnit.SECONDS)) {
            process.destroyForcibly().waitFor();
        }
        Runtime.getRuntime().removeShutdownHook(shutdownHook);
        http.connectionPool().evictAll();
        http.dispatcher().executorService().shutdown();
    }
}
