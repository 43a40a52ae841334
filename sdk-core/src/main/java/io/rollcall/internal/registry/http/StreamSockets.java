package io.rollcall.internal.registry.http;

import io.rollcall.registry.internal.http.UnconnectedSockets;
import java.io.IOException;
import java.net.Socket;
import java.nio.channels.SocketChannel;

/**
 * Creates channel-based sockets for event streams. On newer JDKs (seen on 25), a plain socket stays non-blocking after
 * a connect with a timeout. Each read from such a socket needs three system calls, while a channel-based socket needs
 * one. This class is stateless.
 */
final class StreamSockets extends UnconnectedSockets {
    @Override
    public Socket createSocket() throws IOException {
        return SocketChannel.open().socket();
    }
}
