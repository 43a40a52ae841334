package io.rollcall.zookeeper;

import io.rollcall.registry.internal.json.Untrusted;
import java.time.Duration;
import java.util.List;
import org.apache.zookeeper.client.ZKClientConfig;

/**
 * The configuration of the ZooKeeper client. By default, the client reads its TLS properties through classes that
 * require Netty, even if TLS is disabled. This class reads those properties only if {@code zookeeper.client.secure} is
 * true, so Netty is needed only for TLS.
 */
final class ClientConfig extends ZKClientConfig {
    /** The system properties that the client reads for SASL authentication. */
    private static final List<String> SASL_PROPERTIES = List.of(
            KINIT_COMMAND,
            JGSS_NATIVE,
            ZK_SASL_CLIENT_USERNAME,
            ZK_SASL_CLIENT_CANONICALIZE_HOSTNAME,
            LOGIN_CONTEXT_NAME_KEY,
            ENABLE_CLIENT_SASL_KEY,
            ZOOKEEPER_SERVER_REALM);

    /**
     * Creates the configuration.
     *
     * @param requestTimeout the timeout for the client's only blocking operation, which is closing a session
     */
    ClientConfig(Duration requestTimeout) {
        setProperty(ZOOKEEPER_REQUEST_TIMEOUT, Long.toString(requestTimeout.toMillis()));
        // The default buffer is large enough for any node, but not for a long list of child names.
        setProperty(JUTE_MAXBUFFER, Integer.toString(Untrusted.MAX_BODY));
    }

    /** Reads the system properties. The superclass constructor calls this method. */
    @Override
    protected void handleBackwardCompatibility() {
        if (Boolean.getBoolean(SECURE_CLIENT)) {
            super.handleBackwardCompatibility();
        } else {
            SASL_PROPERTIES.forEach(name -> setProperty(name, System.getProperty(name)));
        }
    }
}
