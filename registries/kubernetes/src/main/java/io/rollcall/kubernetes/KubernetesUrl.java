package io.rollcall.kubernetes;

import io.rollcall.registry.support.RegistryUrl;
import java.net.URI;
import java.util.Set;
import java.util.regex.Pattern;
import okhttp3.HttpUrl;
import org.jspecify.annotations.Nullable;

/**
 * A parsed Kubernetes URL, with an optional API server address and the options.
 *
 * <pre>kubernetes:?namespace=shop&amp;selector=env%3Dprod&amp;port=grpc</pre>
 *
 * @param context the kubeconfig context to use, or null
 * @param namespace the namespace, or null to use the namespace of this process
 * @param selector an additional label selector for the slices in the syntax of {@code kubectl -l}, or null
 * @param port the name or number of the port to call, or null to choose the port automatically
 * @param prefersHttps whether the automatic choice takes the port {@code https} before the port {@code http}, or null
 *     if the URL does not say
 */
record KubernetesUrl(
        RegistryUrl url,
        @Nullable String context,
        @Nullable String namespace,
        @Nullable String selector,
        @Nullable String port,
        @Nullable Boolean prefersHttps) {
    private static final Set<String> PARAMETERS = Set.of("context", "namespace", "port", "prefer-https", "selector");

    /**
     * The URL syntax. The default port is 8001 ({@code kubectl proxy}) without TLS, and 6443 (the API server) with TLS.
     */
    static final RegistryUrl.Form FORM =
            new RegistryUrl.Form("Kubernetes", "kubernetes", 8001, 6443, PARAMETERS, false);

    /** Matches valid namespace and service names (RFC 1123). */
    static final Pattern NAME = Pattern.compile("[a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?");

    /**
     * Parses a Kubernetes URL.
     *
     * @throws IllegalArgumentException if the URL is invalid
     */
    static KubernetesUrl of(URI uri) {
        RegistryUrl url = RegistryUrl.parse(uri, FORM);
        String prefersHttps = url.parameter("prefer-https", "true|false", "true or false");
        return new KubernetesUrl(
                url,
                url.parameter("context"),
                url.parameter("namespace", NAME.pattern(), "1 to 63 of a-z 0-9 -"),
                url.parameter("selector"),
                url.parameter("port"),
                prefersHttps == null ? null : Boolean.valueOf(prefersHttps));
    }

    /** Returns the URL of the API server, or null if the server comes from the pod environment or the kubeconfig. */
    @Nullable
    HttpUrl server() {
        return url.hasHost() ? HttpUrl.get(url.base().toString()) : null;
    }

    @Override
    public String toString() {
        return url.toString();
    }
}
