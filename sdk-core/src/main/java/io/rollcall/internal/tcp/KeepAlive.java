package io.rollcall.internal.tcp;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.Socket;
import java.net.SocketOption;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Configures TCP keepalive, which ends a connection without data in transit after 30 s without an acknowledgment. */
final class KeepAlive {
    private static final Logger LOG = LoggerFactory.getLogger(KeepAlive.class);

    /**
     * The options of {@code jdk.net.ExtendedSocketOptions}, in seconds and probes. They are found by name, because some
     * systems do not support them, and a runtime from {@code jlink} may lack their module.
     */
    private static final Map<String, Integer> OPTIONS =
            Map.of("TCP_KEEPIDLE", 5, "TCP_KEEPINTERVAL", 5, "TCP_KEEPCOUNT", 5);

    private KeepAlive() {}

    @SuppressWarnings("unchecked") // All three options have integer values.
    static void enable(Socket socket) {
        try {
            for (SocketOption<?> option : socket.supportedOptions()) {
                Integer value = OPTIONS.get(option.name());
                if (value != null) {
                    socket.setOption((SocketOption<Integer>) option, value);
                }
            }
            socket.setKeepAlive(true);
        } catch (IOException | UnsupportedOperationException e) {
            LOG.debug("Failed to enable TCP keepalive. The connection is used without it.", e);
        }
    }

    /**
     * Returns whether a read failed because the kernel gave up on the connection. The JDK has no exception type for
     * this failure. If the system translates its messages, the failure counts as an ordinary lost connection.
     */
    static boolean hasExpired(IOException e) {
        String message = String.valueOf(e.getMessage());
        return !(e instanceof InterruptedIOException)
                && (message.contains("timed out")
                        || message.contains("No route to host")
                        || message.contains("is unreachable"));
    }
}
