package io.rollcall.internal.okhttp.socket;

import java.net.Socket;

/**
 * A socket that reports a linger time without setting {@code SO_LINGER}.
 *
 * <p>Okio enforces all timeouts in the JVM on one thread, which closes the sockets of HTTP/1.1 calls. Closing a TLS
 * socket can wait, and the JDK limits that wait only if the underlying socket reports a linger time. The real option
 * stays disabled, because it would reset the connection instead of closing it normally.
 *
 * <p>The sockets that OkHttp creates for a SOCKS proxy have no such limit. Calls also work with Conscrypt 2.5.2 and
 * Bouncy Castle 1.78.1.
 */
final class ZeroLingerSocket extends Socket {
    static final int REPORTED_LINGER_SECONDS = 0;

    @Override
    public int getSoLinger() {
        return REPORTED_LINGER_SECONDS;
    }
}
