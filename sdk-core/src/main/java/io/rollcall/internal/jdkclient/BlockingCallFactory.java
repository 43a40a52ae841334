package io.rollcall.internal.jdkclient;

import io.rollcall.internal.okhttp.socket.LazyTls;
import io.rollcall.internal.okhttp.socket.SecureProtocol;
import io.rollcall.internal.runtime.VirtualThreads;
import java.security.Provider;
import java.security.Security;
import java.util.List;
import okhttp3.Call;
import okhttp3.ConnectionSpec;
import okhttp3.OkHttpClient;
import okhttp3.Protocol;
import okhttp3.Request;
import org.jspecify.annotations.Nullable;

/**
 * Creates calls that the current thread will wait for, and avoids HTTP/2 on the virtual threads of JDK 21 to 23.
 *
 * <p>OkHttp waits for HTTP/2 data on a monitor, which pins a virtual thread to its carrier before JDK 24 (JEP 491). One
 * slow service could then occupy all carriers, and stop the application. With HTTP/1.1, a call waits in a socket read,
 * which releases the carrier.
 *
 * <p>Once Rollcall requires JDK 24, delete this class and the three methods that only this class calls. This class is
 * thread-safe.
 */
public final class BlockingCallFactory implements Call.Factory {
    private final OkHttpClient client;
    private volatile @Nullable OkHttpClient http1Client;

    public BlockingCallFactory(OkHttpClient client) {
        this.client = client;
    }

    @Override
    public Call newCall(Request request) {
        if (!VirtualThreads.isCurrentThreadPinnedByMonitors() || hasCustomProtocols() || !usesJdkTlsProvider()) {
            return client.newCall(request);
        }
        OkHttpClient copy = http1Client;
        if (copy == null) {
            copy = LazyTls.withoutHttp2(client);
            http1Client = copy;
        }
        return copy.newCall(SecureProtocol.markHttp1(request));
    }

    /** Compares by identity, because an application that asks for HTTP/2 sets a list that equals OkHttp's default. */
    @SuppressWarnings("ReferenceEquality")
    private boolean hasCustomProtocols() {
        return client.protocols() != Defaults.PROTOCOLS;
    }

    /**
     * HTTP/1.1 would be worse with another provider. Conscrypt pins a thread in each read, and its sockets and those of
     * Bouncy Castle hide that the server has closed an idle connection.
     */
    private static boolean usesJdkTlsProvider() {
        for (Provider provider : Security.getProviders()) {
            if (provider.getService("SSLContext", "TLS") != null) {
                return provider.getName().equals("SunJSSE");
            }
        }
        return false;
    }

    private static final class Defaults {
        /** Comes from a client without TLS, which does not read the trust store. */
        static final List<Protocol> PROTOCOLS = new OkHttpClient.Builder()
                .connectionSpecs(List.of(ConnectionSpec.CLEARTEXT))
                .build()
                .protocols();
    }
}
