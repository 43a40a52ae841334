package io.rollcall.registry.internal.http;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import javax.net.SocketFactory;

/**
 * A socket factory whose subclasses customize only {@link #createSocket()}, the method that OkHttp uses. The other
 * methods create plain sockets.
 */
public abstract class UnconnectedSockets extends SocketFactory {
    @Override
    public abstract Socket createSocket() throws IOException;

    @Override
    public final Socket createSocket(String host, int port) throws IOException {
        return new Socket(host, port);
    }

    @Override
    public final Socket createSocket(String host, int port, InetAddress localAddress, int localPort)
            throws IOException {
        return new Socket(host, port, localAddress, localPort);
    }

    @Override
    public final Socket createSocket(InetAddress host, int port) throws IOException {
        return new Socket(host, port);
    }

    @Override
    public final Socket createSocket(InetAddress host, int port, InetAddress localAddress, int localPort)
            throws IOException {
        return new Socket(host, port, localAddress, localPort);
    }
}
