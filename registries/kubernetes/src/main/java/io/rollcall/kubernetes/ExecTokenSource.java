package io.rollcall.kubernetes;

import io.rollcall.kubernetes.Kubeconfig.Entry;
import io.rollcall.registry.internal.json.Json;
import io.rollcall.registry.internal.json.UnreadableException;
import io.rollcall.registry.security.CredentialsException;
import io.rollcall.time.TimeSource;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import tools.jackson.databind.JsonNode;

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
    private final TimeSource time;
    private String token = "";
    private long renewalTimeMillis;

    ExecTokenSource(Entry user, TimeSource time) {
        this.user = user;
        this.time = time;
    }

    @Override
    public synchronized String get() {
        if (token.isEmpty() || time.currentTimeMillis() >= renewalTimeMillis) {
            JsonNode status = runCommand().path("status");
            token = status.path("token").asString("");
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
        builder.environment()
                .put("KUBERNETES_EXEC_INFO", execInfo(exec.path("apiVersion").asString("")));
        try {
            return Json.object(readOutput(builder.start()));
        } catch (IOException e) {
            throw new CredentialsException(
                    "token: the command " + name
                            + " from the kubeconfig returned no token. Next: run \"kubectl get endpointslices\""
                            + " to see whether kubectl can log in.",
                    e instanceof UnreadableException ? null : e); // The parser's message may contain the token.
        }
    }

    private static String execInfo(String version) {
        return "{\"apiVersion\":\"" + version + "\",\"kind\":\"ExecCredential\",\"spec\":{\"interactive\":false}}";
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
