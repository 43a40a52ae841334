package io.rollcall.testing;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.List;
import org.junit.jupiter.api.Assumptions;

/** Finds a loopback address other than 127.0.0.1. macOS has no 127.0.0.2, and some containers have no {@code ::1}. */
public final class SecondLoopback {
    private SecondLoopback() {}

    /** Returns the address in the form of {@link InetAddress#getHostAddress}. Skips the test if there is none. */
    public static String address() {
        for (String address : List.of("127.0.0.2", "::1")) {
            try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getByName(address))) {
                return socket.getInetAddress().getHostAddress();
            } catch (IOException missing) {
                // Try the next address.
            }
        }
        return Assumptions.abort("This machine has only one loopback address.");
    }
}
