package io.rollcall.testing.process;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HashMap;
import java.util.Map;

/**
 * Reserves ports until this JVM exits. A port looks free before its server starts and while that server restarts, and
 * Maven tests several modules concurrently. Their JVMs therefore share a file, and lock one byte of it for each port.
 * Thread-safe.
 */
final class PortReservations {
    private static final FileChannel LOCK_FILE = openLockFile();
    private static final Map<Integer, FileLock> LOCKS_BY_PORT = new HashMap<>();

    private PortReservations() {}

    private static FileChannel openLockFile() {
        String name = "rollcall-test-ports-" + System.getProperty("user.name") + ".lock";
        Path file = Path.of(System.getProperty("java.io.tmpdir"), name);
        try {
            return FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Reserves a loopback port. Returns false if the port is already reserved or in use. */
    static synchronized boolean tryReserve(int port) {
        try {
            FileLock lock = LOCKS_BY_PORT.containsKey(port) ? null : LOCK_FILE.tryLock(port, 1, /* shared= */ false);
            if (lock == null) {
                return false;
            }
            LOCKS_BY_PORT.put(port, lock);
            return canBind(port);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Does not listen, because a process that another test is starting would briefly inherit and block the port. */
    private static boolean canBind(int port) throws IOException {
        try (Socket socket = new Socket()) {
            socket.setReuseAddress(true);
            socket.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
            return true;
        } catch (BindException e) {
            return false;
        }
    }
}
