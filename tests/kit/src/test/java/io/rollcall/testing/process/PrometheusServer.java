package io.rollcall.testing.process;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import okhttp3.HttpUrl;
import okhttp3.OkHttpClient;
import okhttp3.Request;
import okhttp3.Response;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Runs a real Prometheus on loopback. Not thread-safe. */
public final class PrometheusServer implements AutoCloseable {
    private static final JsonMapper JSON = new JsonMapper();
    private static final OkHttpClient HTTP = new OkHttpClient();

    private final ServerProcess process = new ServerProcess(findProgram("prometheus"));
    private final int port = ServerProcess.freePort();

    private PrometheusServer() {}

    /** Starts a Prometheus without targets, which scrapes and evaluates {@code rules} once per {@code interval}. */
    public static PrometheusServer start(String rules, Duration interval) {
        PrometheusServer server = new PrometheusServer();
        server.writeFile("rules.yaml", rules);
        server.writeFile("prometheus.yaml", """
                global: {scrape_interval: %1$ds, evaluation_interval: %1$ds}
                rule_files: [rules.yaml]
                scrape_configs:
                  - job_name: targets
                    file_sd_configs: [{files: ["*.json"], refresh_interval: 1s}]
                """.formatted(interval.toSeconds()));
        Path folder = server.process.folder();
        server.process.with(
                "--config.file=" + folder.resolve("prometheus.yaml"),
                "--storage.tsdb.path=" + folder.resolve("data"),
                "--web.listen-address=127.0.0.1:" + server.port);
        server.process.launch();
        server.process.awaitReady(() -> server.query("1").isArray());
        return server;
    }

    /** Starts to scrape a port on loopback. */
    public void addTarget(String job, int targetPort, String path) {
        Map<String, Object> target = Map.of(
                "targets", List.of("127.0.0.1:" + targetPort), "labels", Map.of("job", job, "__metrics_path__", path));
        writeFile(targetPort + ".json", JSON.writeValueAsString(List.of(target)));
    }

    /** Creates the file atomically, because Prometheus may be reading the folder. */
    private void writeFile(String name, String content) {
        try {
            Path draft = Files.writeString(process.folder().resolve("draft"), content);
            Files.move(draft, draft.resolveSibling(name), StandardCopyOption.ATOMIC_MOVE);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static Path findProgram(String name) {
        return Prerequisite.program(name, "ROLLCALL_PROMETHEUS_DIR", "prometheus-2.53", ".ci/install-prometheus");
    }

    /** Runs {@code promtool} in {@code folder}, and returns its exit code and output. */
    public static String runPromtool(Path folder, String... arguments) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of(findProgram("promtool").toString()));
        command.addAll(List.of(arguments));
        Process tool = Processes.start(
                new ProcessBuilder(command).directory(folder.toFile()).redirectErrorStream(true));
        String output = new String(tool.getInputStream().readAllBytes(), UTF_8);
        return tool.waitFor() + " " + output;
    }

    /** Lints metrics in the text format, and returns the exit code and output of {@code promtool}. */
    public static String checkMetrics(InputStream metrics) throws IOException, InterruptedException {
        Process tool = Processes.start(
                new ProcessBuilder(findProgram("promtool").toString(), "check", "metrics").redirectErrorStream(true));
        try (OutputStream input = tool.getOutputStream()) {
            metrics.transferTo(input);
        }
        String output = new String(tool.getInputStream().readAllBytes(), UTF_8);
        return tool.waitFor() + " " + output;
    }

    /** Returns the data of a response from {@code /api/v1/…}. */
    public JsonNode get(String path) {
        return fetchData(apiUrl(path).build());
    }

    /**
     * Returns the current series of {@code expression}.
     *
     * @throws IllegalArgumentException if the expression is invalid
     */
    public JsonNode query(String expression) {
        return fetchData(apiUrl("query").addQueryParameter("query", expression).build())
                .get("result");
    }

    private HttpUrl.Builder apiUrl(String path) {
        return HttpUrl.get("http://127.0.0.1:" + port + "/api/v1/" + path).newBuilder();
    }

    private static JsonNode fetchData(HttpUrl url) {
        try (Response response =
                HTTP.newCall(new Request.Builder().url(url).build()).execute()) {
            String body = response.body().string();
            if (!response.isSuccessful()) {
                throw new IllegalArgumentException(url.query() + ": " + body);
            }
            return JSON.readTree(body).get("data");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() {
        process.close();
    }
}
