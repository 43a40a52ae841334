package io.rollcall.testing;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assumptions;

/** Finds a loopback address other than 127.0.0.1. macOS has no 127.0.0.2, and some containers have no {@code ::1}. */
public final class SecondLoopback {
    private SecondLoopback() {}

    /** Returns the address in the form of {@link InetAddress#getHostAddress}. Skips the test if there is none. */
    public static String address() {
        return Stream.of("127.0.0.2", "::1")
                .flatMap(address -> tryBind(address).stream())
                .findFirst()
                .orElseGet(() -> Assumptions.abort("This machine has only one loopback address."));
    }

    /** Skips the test unless this machine has the loopback address {@code address}. */
    public static void assumeAvailable(String address) {
        Assumptions.assumeTrue(tryBind(address).isPresent(), "This machine lacks the address " + address + ".");
    }

    private static Optional<String> tryBind(String address) {
        try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getByName(address))) {
            return Optional.of(socket.getInetAddress().getHostAddress());
        } catch (IOException e) {
            return Optional.empty();
        }
    }
}
