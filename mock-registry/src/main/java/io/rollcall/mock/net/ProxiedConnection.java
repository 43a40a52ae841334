package io.rollcall.mock.net;

import io.rollcall.mock.clock.RegistryClock;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.util.function.Consumer;
import java.util.function.IntConsumer;

/** A client socket and a server socket that the proxy connects in both directions. Confined to the proxy's thread. */
final class ProxiedConnection {
    private static final RegistryClock CLOCK = RegistryClock.system();

    private final SocketChannel client;
    private final SocketChannel server;
    private final ByteRelay toServer;
    private final ByteRelay toClient;
    private final SelectionKey clientKey;
    private final SelectionKey serverKey;
    private final Consumer<ProxiedConnection> onClose;
    private Stall stall = Stall.NONE;
    private long lastTransferNanos;

    ProxiedConnection(
            SocketChannel client,
            InetSocketAddress target,
            Selector selector,
            IntConsumer onRequest,
            IntConsumer onResponse,
            Consumer<ProxiedConnection> onClose)
            throws IOException {
        this.client = client;
        this.onClose = onClose;
        try {
            this.server = SocketChannel.open(target);
        } catch (IOException e) {
            closeWithReset(client);
            throw e;
        }
        this.toServer = new ByteRelay(client, server, onRequest);
        this.toClient = new ByteRelay(server, client, onResponse);
        this.clientKey = register(client, selector);
        this.serverKey = register(server, selector);
        this.lastTransferNanos = CLOCK.nanos();
    }

    private SelectionKey register(SocketChannel channel, Selector selector) throws IOException {
        channel.configureBlocking(false);
        channel.setOption(StandardSocketOptions.TCP_NODELAY, true);
        return channel.register(selector, SelectionKey.OP_READ, this);
    }

    /** Copies the available bytes in each direction that is not stalled. */
    void transfer() {
        if (stall.equals(Stall.BOTH)) {
            return;
        }
        lastTransferNanos = CLOCK.nanos();
        try {
            if (!stall.requests()) {
                toServer.transfer();
            }
            if (!stall.responses()) {
                toClient.transfer();
            }
            if (toServer.isFinished() && toClient.isFinished()) {
                client.close();
                server.close();
                onClose.accept(this);
            } else {
                updateInterest();
            }
        } catch (IOException e) {
            reset();
        }
    }

    private void updateInterest() {
        clientKey.interestOps(
                (stall.requests() ? 0 : toServer.readInterest()) | (stall.responses() ? 0 : toClient.writeInterest()));
        serverKey.interestOps(
                (stall.responses() ? 0 : toClient.readInterest()) | (stall.requests() ? 0 : toServer.writeInterest()));
    }

    /**
     * The directions in which the proxy blocks data.
     *
     * @param requests whether the client's data is blocked
     * @param responses whether the server's data is blocked
     */
    record Stall(boolean requests, boolean responses) {
        static final Stall NONE = new Stall(false, false);
        static final Stall BOTH = new Stall(true, true);
    }

    void setStalled(Stall newStall) {
        stall = newStall;
        if (newStall.equals(Stall.BOTH)) {
            clientKey.interestOps(0);
            serverKey.interestOps(0);
        } else {
            transfer();
        }
    }

    /** Closes both sockets gracefully if the connection has been idle for {@code idleNanos}. */
    void closeIfIdle(long idleNanos) {
        if (!stall.equals(Stall.NONE) || CLOCK.nanos() - lastTransferNanos < idleNanos) {
            return;
        }
        try {
            client.close();
            server.close();
            onClose.accept(this);
        } catch (IOException e) {
            reset();
        }
    }

    /** Closes both sockets with a TCP reset. */
    void reset() {
        closeWithReset(client);
        closeWithReset(server);
        onClose.accept(this);
    }

    private static void closeWithReset(SocketChannel channel) {
        try {
            channel.setOption(StandardSocketOptions.SO_LINGER, 0);
            channel.close();
        } catch (IOException e) {
            // The socket is already closed.
        }
    }
}
