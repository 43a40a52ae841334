package io.rollcall.internal.tcp;

import java.io.IOException;
import java.net.Socket;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The operating system's table of TCP connections. */
public interface TcpTable {

    /**
     * Reads the rows of the given connections. This method blocks.
     *
     * @throws IOException if the table is unreadable or has an unknown format
     */
    Reading read(Set<Endpoints> connections) throws IOException;

    /** Returns the table of Linux. On other systems, reading the table fails. */
    static TcpTable system() {
        return new ProcTcpTable("/proc/net");
    }

    /** The two addresses that identify a connection. */
    record Endpoints(
            @Nullable SocketAddress local, @Nullable SocketAddress remote) {
        static Endpoints of(Socket socket) {
            return new Endpoints(socket.getLocalSocketAddress(), socket.getRemoteSocketAddress());
        }

        // These two methods are written by hand, because a record's generated methods would delay the first call.

        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Endpoints that
                    && Objects.equals(local, that.local)
                    && Objects.equals(remote, that.remote);
        }

        @Override
        public int hashCode() {
            return Objects.hash(local, remote);
        }
    }

    /**
     * The sending side of one connection.
     *
     * @param queuedBytes the number of written bytes that the host has not acknowledged yet
     * @param retransmissions the number of consecutive retransmissions or probes that the host has not acknowledged
     */
    record Row(long queuedBytes, int retransmissions) {}

    /**
     * The result of reading the table once.
     *
     * @param rows the rows that were found; a row can be missed if the table changes while it is read
     * @param cost the CPU time that was spent on reading
     */
    record Reading(Map<Endpoints, Row> rows, Duration cost) {}
}
