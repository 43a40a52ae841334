package io.rollcall.registry.security;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.util.function.Consumer;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;

/**
 * A socket factory that gets the current {@code SSLContext} for each new socket. This class is thread-safe if the
 * supplier is thread-safe.
 */
final class CurrentTlsSockets extends SSLSocketFactory {
    private final Supplier<SSLContext> context;
    private final Consumer<SSLSocket> options;

    CurrentTlsSockets(Supplier<SSLContext> context, Consumer<SSLSocket> options) {
        this.context = context;
        this.options = options;
    }

    private Socket configure(Socket socket) {
        options.accept((SSLSocket) socket);
        return socket;
    }

    private SSLSocketFactory currentFactory() {
        return context.get().getSocketFactory();
    }

    @Override
    public String[] getDefaultCipherSuites() {
        return currentFactory().getDefaultCipherSuites();
    }

    @Override
    public String[] getSupportedCipherSuites() {
        return currentFactory().getSupportedCipherSuites();
    }

    @Override
    public Socket createSocket() throws IOException {
        return configure(currentFactory().createSocket());
    }

    @Override
    public Socket createSocket(Socket socket, String host, int port, boolean autoClose) throws IOException {
        return configure(currentFactory().createSocket(socket, host, port, autoClose));
    }

    @Override
    public Socket createSocket(String host, int port) throws IOException {
        return configure(currentFactory().createSocket(host, port));
    }

    @Override
    public Socket createSocket(String host, int port, InetAddress localAddress, int localPort) throws IOException {
        return configure(currentFactory().createSocket(host, port, localAddress, localPort));
    }

    @Override
    public Socket createSocket(InetAddress host, int port) throws IOException {
        return configure(currentFactory().createSocket(host, port));
    }

    @Override
    public Socket createSocket(InetAddress host, int port, InetAddress localAddress, int localPort) throws IOException {
        return configure(currentFactory().createSocket(host, port, localAddress, localPort));
    }
}
