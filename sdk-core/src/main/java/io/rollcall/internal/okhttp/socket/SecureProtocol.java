package io.rollcall.internal.okhttp.socket;

import io.rollcall.loadbalancer.Selection;
import okhttp3.Connection;

/**
 * Remembers whether an instance uses HTTP/2 over TLS. HTTP/2 needs a different kind of socket, but the protocol is
 * negotiated only after the socket is created. Rollcall therefore has to guess. The first connection assumes HTTP/2.
 * Each later connection assumes the protocol that the previous connection negotiated. This object is stored in the
 * {@linkplain Selection#memory load balancer's state} for the instance. This class is thread-safe.
 */
public final class SecureProtocol {
    private volatile boolean shared = true;

    public static SecureProtocol of(Selection selection) {
        return selection.memory(SecureProtocol.class, SecureProtocol::new);
    }

    public void learn(Connection connection) {
        boolean now = InstanceSocketFactory.isShared(connection);
        if (shared != now) {
            shared = now;
        }
    }

    /** Returns whether connections to the instance are multiplexed. */
    public boolean isShared() {
        return shared;
    }
}
