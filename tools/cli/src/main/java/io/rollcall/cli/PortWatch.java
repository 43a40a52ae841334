package io.rollcall.cli;

import io.rollcall.model.InstanceStatus;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Infers the status of another process from its port. The process is DOWN once the port has refused connections for a
 * whole TTL, as if the process had held the lease itself. A port that has never been open, or that does not answer,
 * proves nothing, because a firewall may hide it from this machine. This class is not thread-safe.
 */
final class PortWatch {
    /** Windows takes 2 s to report a refused connection. */
    private static final int CONNECT_TIMEOUT_MILLIS = 3_000;

    private final LongSupplier nanoTime;
    private InstanceStatus status = InstanceStatus.UP;
    private boolean isOpen;
    private boolean wasEverOpen;
    private @Nullable Long firstRefusalNanos;

    PortWatch(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
    }

    /** Connects to the port once, and returns the status of its process. */
    InstanceStatus check(String host, int port, Duration ttl) {
        isOpen = false;
        try (Socket socket = new Socket()) {
            socket.connect(new InetSocketAddress(host, port), CONNECT_TIMEOUT_MILLIS);
            isOpen = true;
            wasEverOpen = true;
            firstRefusalNanos = null;
            status = InstanceStatus.UP;
        } catch (ConnectException _) {
            if (firstRefusalNanos == null) {
                firstRefusalNanos = nanoTime.getAsLong();
            } else if (wasEverOpen && nanoTime.getAsLong() - firstRefusalNanos >= ttl.toNanos()) {
                status = InstanceStatus.DOWN;
            }
        } catch (IOException _) {
            firstRefusalNanos = null;
        }
        return status;
    }

    /** Returns the time until the next check. An open port is checked only as often as a heartbeat is sent. */
    Duration interval(Duration ttl) {
        return isOpen ? ttl.dividedBy(3) : Duration.ofSeconds(1);
    }
}
