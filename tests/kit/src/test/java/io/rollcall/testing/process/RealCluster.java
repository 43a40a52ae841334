package io.rollcall.testing.process;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * The Kubernetes cluster that {@code registries/kubernetes/in-cluster.sh} starts for the build. Tests are skipped if
 * there is no cluster. This class is thread-safe.
 */
public final class RealCluster implements BeforeAllCallback {
    /** The directory of the cluster, which is deleted when the cluster stops. */
    public static final Path FOLDER = Path.of("/run/rollcall-cluster");

    @Override
    public void beforeAll(ExtensionContext context) {
        Prerequisite.requireFile(FOLDER, ".ci/nightly kubernetes");
    }

    /** Runs a script as the cluster administrator in the cluster's directory, and returns its output. */
    public static String run(String script) {
        return run(script, "");
    }

    /** Creates the objects of {@code manifest}. */
    public static void apply(String manifest) {
        run("kubectl apply -f -", manifest);
    }

    private static String run(String script, String input) {
        try {
            Process process = new ProcessBuilder("bash", "-euc", script)
                    .directory(FOLDER.toFile())
                    .redirectErrorStream(true)
                    .start();
            try (OutputStream in = process.getOutputStream()) {
                in.write(input.getBytes(UTF_8));
            }
            String output = new String(process.getInputStream().readAllBytes(), UTF_8).strip();
            if (process.waitFor() != 0) {
                throw new IllegalStateException(script + ": " + output);
            }
            return output;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }
}
