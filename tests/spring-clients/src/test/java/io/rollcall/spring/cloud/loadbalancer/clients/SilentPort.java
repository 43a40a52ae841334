package io.rollcall.spring.cloud.loadbalancer.clients;

import java.io.Closeable;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.util.ArrayList;
import java.util.List;

/** A port that looks like a host that is down. Linux does not reply to a connection while the accept queue is full. */
record SilentPort(ServerSocket server, List<Socket> queuedSockets) implements Closeable {
    static SilentPort open() throws IOException {
        SilentPort port = new SilentPort(new ServerSocket(0, 1, InetAddress.getLoopbackAddress()), new ArrayList<>());
        try {
            while (true) {
                Socket socket = new Socket();
                port.queuedSockets.add(socket);
                socket.connect(port.server.getLocalSocketAddress(), 300);
            }
        } catch (SocketTimeoutException _) {
            return port;
        }
    }

    @Override
    public void close() throws IOException {
        for (Socket socket : queuedSockets) {
            socket.close();
        }
        server.close();
    }
}
