package io.rollcall.testing.process;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * The main class for a server that runs in its own network namespace. Opens tunnels to the server's ports, then starts
 * the server. Nacos needs this isolation because it binds some ports on all addresses, where other hosts could reach
 * them.
 */
final class IsolatedServer {
    /** The HTTP port and the gRPC port. */
    static final int[] PORTS = {8848, 9848};

    private IsolatedServer() {}

    /** Returns the Unix domain socket in {@code folder} that forwards to {@code port}. */
    static UnixDomainSocketAddress address(Path folder, int port) {
        return UnixDomainSocketAddress.of(folder.resolve(port + ".socket"));
    }

    /** @param args the folder, the server's main class, and its arguments */
    public static void main(String[] args) throws ReflectiveOperationException, IOException {
        for (int port : PORTS) {
            UnixDomainSocketAddress address = address(Path.of(args[0]), port);
            Files.deleteIfExists(address.getPath());
            ServerSocketChannel listener = ServerSocketChannel.open(StandardProtocolFamily.UNIX);
            listener.bind(address);
            Tunnel.open(listener, new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
        }
        Class.forName(args[1]).getMethod("main", String[].class).invoke(null, (Object) new String[0]);
    }
}
