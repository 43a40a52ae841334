package io.rollcall.mock.net;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.Random;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** Tests the proxy in front of an echo server. */
class TcpProxyTest {
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private ServerSocket server;
    private TcpProxy proxy;

    @BeforeEach
    void start() throws IOException {
        server = new ServerSocket(0, 0, InetAddress.getLoopbackAddress());
        threads.execute(this::serve);
        proxy = TcpProxy.to((InetSocketAddress) server.getLocalSocketAddress());
    }

    @AfterEach
    void stop() throws IOException {
        proxy.close();
        server.close();
        threads.shutdownNow();
    }

    @Test
    @Tag("process")
    @EnabledOnOs(OS.LINUX)
    void keepsItsPortWhileChildProcessesStart() throws Exception {
        Future<?> children = threads.submit(() -> {
            for (int i = 0; i < 100; i++) {
                new ProcessBuilder("true").start().waitFor();
            }
            return null;
        });

        while (!children.isDone()) {
            proxy.refuse();
            proxy.heal();
        }

        children.get();
    }

    @Test
    void forwardsLargeDataUnchanged() throws Exception {
        byte[] much = new byte[5_000_000];
        new Random(1).nextBytes(much);

        try (Socket socket = connect()) {
            Future<byte[]> echo = threads.submit(() -> socket.getInputStream().readAllBytes());
            socket.getOutputStream().write(much);
            socket.shutdownOutput();

            assertThat(echo.get()).isEqualTo(much);
        }
        await().until(() -> proxy.connections() == 0);
    }

    @Test
    void cutResetsConnectionsAndAcceptsNewOnes() throws IOException {
        try (Socket socket = connect()) {
            assertThat(echo(socket, 7)).isEqualTo(7);

            proxy.cut();

            assertThatThrownBy(() -> echo(socket, 8)).isInstanceOf(SocketException.class);
        }
        try (Socket next = connect()) {
            assertThat(echo(next, 9)).isEqualTo(9);
        }
    }

    @Test
    void closesOnlyIdleConnectionsGracefully() throws IOException {
        try (Socket socket = connect()) {
            assertThat(echo(socket, 7)).isEqualTo(7);
            assertThat(proxy.closeIdle(Duration.ofHours(1))).isZero();
            assertThat(echo(socket, 8)).isEqualTo(8);

            assertThat(proxy.closeIdle(Duration.ZERO)).isEqualTo(1);

            assertThat(socket.getInputStream().read()).isEqualTo(-1);
            assertThat(proxy.connections()).isZero();
        }
        try (Socket next = connect()) {
            assertThat(echo(next, 9)).isEqualTo(9);
        }
    }

    @Test
    void aStalledConnectionIsSilentUntilItIsHealed() throws IOException {
        try (Socket old = connect();
                Socket none = new Socket()) {
            assertThat(echo(old, 1)).isEqualTo(1);
            proxy.stall();
            none.connect(proxy.address());

            assertSilent(old, 2);
            assertSilent(none, 3);

            proxy.heal();
            assertThat(old.getInputStream().read()).isEqualTo(2);
            assertThat(none.getInputStream().read()).isEqualTo(3);
        }
    }

    @Test
    void eachDirectionCanBeBlockedAlone() throws IOException {
        try (Socket socket = connect()) {
            assertThat(echo(socket, 1)).isEqualTo(1);
            long before = proxy.bytes();

            proxy.stallResponses();
            assertSilent(socket, 2);
            await().until(() -> proxy.bytes() > before);
            proxy.stallRequests(); // The response to the last request now passes.
            assertThat(socket.getInputStream().read()).isEqualTo(2);
            assertSilent(socket, 3);

            proxy.heal();
            assertThat(socket.getInputStream().read()).isEqualTo(3);
            assertThat(proxy.bytes() - before).isEqualTo(4);
        }
    }

    @Test
    void strandBlocksOnlyOpenConnections() throws IOException {
        try (Socket old = connect();
                Socket next = new Socket()) {
            assertThat(echo(old, 1)).isEqualTo(1);

            proxy.stallOpenConnections();

            assertSilent(old, 2);
            next.connect(proxy.address());
            assertThat(echo(next, 3)).isEqualTo(3);
        }
    }

    @Test
    void refuseRejectsNewConnections() throws IOException {
        try (Socket old = connect()) {
            echo(old, 1);

            proxy.refuse();

            assertThatThrownBy(() -> echo(old, 2)).isInstanceOf(SocketException.class);
            assertThatThrownBy(this::connect).isInstanceOf(ConnectException.class);
        }
        proxy.heal();
        try (Socket again = connect()) {
            assertThat(echo(again, 3)).isEqualTo(3);
        }
    }

    @Test
    void ignoresCommandsAfterClose() {
        proxy.close();
        proxy.close();
        proxy.heal();

        assertThat(proxy.connections()).isZero();
        assertThatThrownBy(this::connect).isInstanceOf(ConnectException.class);
    }

    private Socket connect() throws IOException {
        Socket socket = new Socket(proxy.address().getAddress(), proxy.address().getPort());
        socket.setSoTimeout(60_000);
        return socket;
    }

    private static int echo(Socket socket, int value) throws IOException {
        OutputStream out = socket.getOutputStream();
        out.write(value);
        out.flush();
        return socket.getInputStream().read();
    }

    private static void assertSilent(Socket socket, int sent) throws IOException {
        socket.setSoTimeout(100);
        assertThatThrownBy(() -> echo(socket, sent)).isInstanceOf(SocketTimeoutException.class);
        socket.setSoTimeout(60_000);
    }

    private void serve() {
        try {
            while (true) {
                Socket socket = server.accept();
                threads.execute(() -> sendBack(socket));
            }
        } catch (IOException e) {
            // The test is over.
        }
    }

    private static void sendBack(Socket socket) {
        try (socket;
                InputStream in = socket.getInputStream()) {
            in.transferTo(socket.getOutputStream());
        } catch (IOException e) {
            // The test reset the connection on purpose.
        }
    }
}
