package io.rollcall.kubernetes;

import io.rollcall.registry.BackendContext;
import io.rollcall.registry.security.Credentials;
import io.rollcall.registry.security.Tls;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import okhttp3.HttpUrl;
import org.jspecify.annotations.Nullable;

/**
 * The API server address and the service account files that Kubernetes provides to a pod. See "Accessing the Kubernetes
 * API from a Pod" in the Kubernetes documentation. Each token is valid for about an hour, and Kubernetes keeps the
 * token file up to date.
 *
 * @param environment the environment variables
 * @param folder the directory that contains {@code token}, {@code ca.crt} and {@code namespace}
 */
record ServiceAccount(Map<String, String> environment, Path folder) {
    private static final String HOST_VARIABLE = "KUBERNETES_SERVICE_HOST";

    /** Returns the service account of this pod. */
    static ServiceAccount ofThisPod() {
        return new ServiceAccount(System.getenv(), Path.of("/var/run/secrets/kubernetes.io/serviceaccount"));
    }

    /** Returns whether this process runs in a cluster. */
    boolean isMounted() {
        return environment.containsKey(HOST_VARIABLE);
    }

    HttpUrl server() {
        String host = environment.getOrDefault(HOST_VARIABLE, "");
        String port = environment.getOrDefault("KUBERNETES_SERVICE_PORT", "443");
        return HttpUrl.get("https://" + (host.contains(":") ? "[" + host + "]" : host) + ":" + port);
    }

    /** Returns the namespace of this pod, or null if the namespace is unknown. */
    @Nullable
    String namespace() {
        try {
            return Files.readString(folder.resolve("namespace")).strip();
        } catch (IOException e) {
            return null;
        }
    }

    /**
     * Returns {@code context} with the service account's token and CA certificate. Explicit settings in {@code context}
     * take precedence.
     *
     * @throws IllegalArgumentException if the service account files are not mounted
     */
    BackendContext applyTo(BackendContext context) {
        BackendContext result = context;
        if (context.credentials() == Credentials.none()) {
            result = result.withCredentials(Credentials.tokenFile(file("token"), context.clock()));
        }
        if (context.tls() == null) {
            result = result.withTls(Tls.builder().trust(file("ca.crt")).build());
        }
        return result;
    }

    private Path file(String name) {
        Path file = folder.resolve(name);
        if (!Files.isReadable(file)) {
            throw new IllegalArgumentException(
                    "registry: kubernetes: without " + file + " (expected: a service account's"
                            + " files in this pod). Next: set automountServiceAccountToken: true.");
        }
        return file;
    }
}
