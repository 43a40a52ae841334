package io.rollcall.kubernetes;

import io.rollcall.kubernetes.Kubeconfig.Entry;
import io.rollcall.registry.internal.json.Json;
import io.rollcall.registry.internal.json.UnreadableException;
import io.rollcall.registry.security.CredentialsException;
import io.rollcall.time.TimeSource;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Obtains a token by running a kubeconfig {@code exec} command, as {@code kubectl} does for cloud clusters. See
 * "client-go credential plugins" in the Kubernetes documentation. The command runs again shortly before the token
 * expires, and after the token is rejected.
 *
 * <p><b>Concurrency.</b> This class is thread-safe. This object's monitor is held while the command runs.
 */
final class ExecTokenSource implements Supplier<String> {
    private static final Duration COMMAND_TIMEOUT = Duration.ofSeconds(30);
    private static final Duration RENEWAL_MARGIN = Duration.ofMinutes(1);
    private static final int MAX_BYTES = 64 << 10;

    private final Entry user;
    private final Entry cluster;
    private final TimeSource time;
    private String token = "";
    private long renewalTimeMillis;

    ExecTokenSource(Entry user, Entry cluster, TimeSource time) {
        this.user = user;
        this.cluster = cluster;
        this.time = time;
    }

    @Override
    public synchronized String get() {
        if (token.isEmpty() || time.currentTimeMillis() >= renewalTimeMillis) {
            JsonNode status = runCommand().path("status");
            token = status.path("token").asString("");
            if (token.isEmpty() && status.has("clientCertificateData")) {
                throw new CredentialsException(
                        "kubeconfig: the exec command returned a client certificate (expected: a token). Next: "
                                + Kubeconfig.PROXY_ADVICE + ".",
                        null);
            }
            renewalTimeMillis =
                    parseExpiry(status.path("expirationTimestamp").asString("")) - RENEWAL_MARGIN.toMillis();
        }
        return token;
    }

    /** Discards the token after the API server has rejected it. */
    synchronized void discardToken() {
        token = "";
    }

    private static long parseExpiry(String timestamp) {
        try {
            return timestamp.isEmpty()
                    ? Long.MAX_VALUE
                    : Instant.parse(timestamp).toEpochMilli();
        } catch (DateTimeParseException e) {
            return 0;
        }
    }

    private JsonNode runCommand() {
        JsonNode exec = user.content().path("exec");
        String name = exec.path("command").asString("");
        List<String> command = new ArrayList<>();
        // Like kubectl, resolve a command path relative to the kubeconfig file, and look up a plain command name in
        // PATH.
        command.add(name.contains("/") ? user.folder().resolve(Path.of(name)).toString() : name);
        exec.path("args").forEach(argument -> command.add(argument.asString("")));
        ProcessBuilder builder = new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.INHERIT);
        exec.path("env")
                .forEach(variable -> builder.environment()
                        .put(
                                variable.path("name").asString(""),
                                variable.path("value").asString("")));
        try {
            builder.environment().put("KUBERNETES_EXEC_INFO", execInfo(exec));
            return Json.object(readOutput(builder.start()));
        } catch (IOException e) {
            throw new CredentialsException(
                    "token: the command " + name
                            + " from the kubeconfig returned no token. Next: run \"kubectl get endpointslices\""
                            + " to see whether kubectl can log in.",
                    e instanceof UnreadableException ? null : e); // The parser's message may contain the token.
        }
    }

    private String execInfo(JsonNode exec) throws IOException {
        ObjectNode info = Json.newObject()
                .put("apiVersion", exec.path("apiVersion").asString(""))
                .put("kind", "ExecCredential");
        ObjectNode spec = info.putObject("spec").put("interactive", false);
        if (Boolean.parseBoolean(exec.path("provideClusterInfo").asString(""))) {
            describeCluster(spec.putObject("cluster"));
        }
        return new String(Json.write(info), StandardCharsets.UTF_8);
    }

    private void describeCluster(ObjectNode json) throws IOException {
        String authorityData = cluster.text("certificate-authority-data");
        Path authority = cluster.file("certificate-authority");
        if (authorityData == null && authority != null) {
            authorityData = Base64.getEncoder().encodeToString(Files.readAllBytes(authority));
        }
        json.put("server", cluster.text("server")).put("certificate-authority-data", authorityData);
        for (JsonNode extension : cluster.content().path("extensions")) {
            if (extension.path("name").asString("").equals("client.authentication.k8s.io/exec")) {
                json.set("config", extension.get("extension"));
            }
        }
    }

    private static byte[] readOutput(Process process) throws IOException {
        try (InputStream out = process.getInputStream()) {
            process.getOutputStream().close();
            if (!process.waitFor(COMMAND_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS) || process.exitValue() != 0) {
                throw new IOException("the command failed or timed out");
            }
            return out.readNBytes(MAX_BYTES);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", e);
        } finally {
            process.destroy();
        }
    }
}
