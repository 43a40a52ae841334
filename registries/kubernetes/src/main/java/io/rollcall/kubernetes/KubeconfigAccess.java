package io.rollcall.kubernetes;

import io.rollcall.kubernetes.Kubeconfig.Entry;
import io.rollcall.registry.BackendContext;
import io.rollcall.registry.internal.text.TextFile;
import io.rollcall.registry.security.Credentials;
import io.rollcall.registry.security.Tls;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Objects;
import okhttp3.HttpUrl;
import org.jspecify.annotations.Nullable;

/**
 * The connection settings of one kubeconfig context: the API server, its CA certificate and the user's credentials.
 * This class is immutable.
 *
 * @param cluster the cluster entry
 * @param user the user entry
 * @param namespace the namespace of the context, or null
 */
record KubeconfigAccess(Entry cluster, Entry user, @Nullable String namespace) {
    private static final String CERTIFICATE = "client-certificate";
    private static final String KEY = "client-key";
    private static final List<String> UNSUPPORTED_IN_CLUSTER =
            List.of("insecure-skip-tls-verify", "proxy-url", "tls-server-name");
    private static final List<String> UNSUPPORTED_IN_USER = List.of("auth-provider", "username", "as");

    /**
     * Returns the settings of a context.
     *
     * @param context the context name
     * @throws IllegalArgumentException if the context does not exist or uses an unsupported feature
     */
    static KubeconfigAccess of(Kubeconfig files, String context) {
        Entry contextEntry = files.context(context);
        String user = contextEntry.text("user");
        KubeconfigAccess access = new KubeconfigAccess(
                files.entry("cluster", String.valueOf(contextEntry.text("cluster"))),
                user == null ? Kubeconfig.emptyEntry() : files.entry("user", user),
                contextEntry.text("namespace"));
        rejectUnsupported(access.cluster, UNSUPPORTED_IN_CLUSTER);
        rejectUnsupported(access.user, UNSUPPORTED_IN_USER);
        return access;
    }

    private static void rejectUnsupported(Entry entry, List<String> unsupportedFields) {
        for (String field : unsupportedFields) {
            String text = entry.text(field);
            if (entry.content().path(field).isContainer() || (text != null && !text.equalsIgnoreCase("false"))) {
                throw Kubeconfig.invalidConfig("kubeconfig", field + " is not supported", Kubeconfig.PROXY_ADVICE);
            }
        }
    }

    HttpUrl server() {
        HttpUrl server = HttpUrl.parse(String.valueOf(cluster.text("server")));
        if (server == null) {
            throw Kubeconfig.invalidConfig("kubeconfig", "the cluster has no valid server URL", "correct the file");
        }
        return server;
    }

    /**
     * Returns {@code context} with the kubeconfig's credentials and TLS settings. Explicit settings in {@code context}
     * take precedence.
     */
    BackendContext applyTo(BackendContext context) {
        BackendContext result =
                context.credentials() == Credentials.none() ? context.withCredentials(credentials(context)) : context;
        return context.tls() == null && server().isHttps() ? result.withTls(tls(result.credentials())) : result;
    }

    private Credentials credentials(BackendContext context) {
        Path file = user.file("tokenFile");
        if (file != null) {
            return Credentials.tokenFile(file, context.clock());
        }
        String token = user.text("token");
        if (token != null) {
            return Credentials.token(() -> token);
        }
        if (!user.content().path("exec").isObject()) {
            return Credentials.none();
        }
        ExecTokenSource tokenSource = new ExecTokenSource(user, cluster, context.clock());
        return Credentials.token(tokenSource, tokenSource::discardToken);
    }

    private Tls tls(Credentials credentials) {
        Tls.Builder tls = Tls.builder();
        Path authority = cluster.file("certificate-authority");
        String authorityData = decodeField(cluster, "certificate-authority-data");
        if (authorityData != null) {
            tls.trustPem(authorityData);
        } else if (authority != null) {
            tls.trust(authority);
        }
        addIdentity(tls, credentials);
        return tls.build();
    }

    /** Files are reread for each connection, unless the other half of the identity is embedded. */
    private void addIdentity(Tls.Builder tls, Credentials credentials) {
        Path certificateFile = identityFile(CERTIFICATE);
        Path keyFile = identityFile(KEY);
        boolean hasCertificate = certificateFile != null || user.text(CERTIFICATE + "-data") != null;
        boolean hasKey = keyFile != null || user.text(KEY + "-data") != null;
        if (certificateFile != null && keyFile != null) {
            tls.identity(certificateFile, keyFile);
        } else if (hasCertificate && hasKey) {
            tls.identityPem(readPem(CERTIFICATE, certificateFile), readPem(KEY, keyFile));
        } else if (hasCertificate != hasKey && credentials == Credentials.none()) {
            String missingField = hasKey ? CERTIFICATE : KEY;
            throw Kubeconfig.invalidConfig(
                    "kubeconfig", "the user has no " + missingField, "add that field, or " + missingField + "-data");
        }
    }

    private @Nullable Path identityFile(String field) {
        return user.text(field + "-data") == null ? user.file(field) : null;
    }

    private String readPem(String field, @Nullable Path file) {
        return file == null
                ? Objects.requireNonNull(decodeField(user, field + "-data"))
                : TextFile.read(field, file, Kubeconfig.MAX_BYTES);
    }

    private static @Nullable String decodeField(Entry entry, String field) {
        String data = entry.text(field);
        try {
            return data == null ? null : new String(Base64.getMimeDecoder().decode(data), StandardCharsets.ISO_8859_1);
        } catch (IllegalArgumentException e) {
            throw Kubeconfig.invalidConfig("kubeconfig", field + " is not valid Base64", "correct the file");
        }
    }
}
