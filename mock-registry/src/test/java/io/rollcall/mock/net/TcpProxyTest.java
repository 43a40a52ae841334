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
import java.net.URI;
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

    /** URI finds no host in 127.1, as in a name with an underscore, but 127.1 can be resolved without a name server. */
    @Test
    void acceptsUrlWhoseHostUriCannotParse() throws IOException {
        try (TcpProxy urlProxy = TcpProxy.to(URI.create("http://127.1:" + server.getLocalPort()));
                Socket socket = new Socket(
                        InetAddress.getLoopbackAddress(), urlProxy.uri().getPort())) {
            socket.getOutputStream().write(7);

            assertThat(socket.getInputStream().read()).isEqualTo(7);
        }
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
        byte[] payload = new byte[5_000_000];
        new Random(1).nextBytes(payload);

        try (Socket socket = connect()) {
            Future<byte[]> echo = threads.submit(() -> socket.getInputStream().readAllBytes());
            socket.getOutputStream().write(payload);
            socket.shutdownOutput();

            assertThat(echo.get()).isEqualTo(payload);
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
        try (Socket newSocket = connect()) {
            assertThat(echo(newSocket, 9)).isEqualTo(9);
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
        try (Socket newSocket = connect()) {
            assertThat(echo(newSocket, 9)).isEqualTo(9);
        }
    }

    @Test
    void blocksStalledConnectionUntilHealed() throws IOException {
        try (Socket oldSocket = connect();
                Socket newSocket = new Socket()) {
            assertThat(echo(oldSocket, 1)).isEqualTo(1);
            proxy.stall();
            newSocket.connect(proxy.address());

            assertNoEcho(oldSocket, 2);
            assertNoEcho(newSocket, 3);

            proxy.heal();
            assertThat(oldSocket.getInputStream().read()).isEqualTo(2);
            assertThat(newSocket.getInputStream().read()).isEqualTo(3);
        }
    }

    @Test
    void eachDirectionCanBeBlockedAlone() throws IOException {
        try (Socket socket = connect()) {
            assertThat(echo(socket, 1)).isEqualTo(1);
            long previousBytes = proxy.bytes();

            proxy.stallResponses();
            assertNoEcho(socket, 2);
            await().until(() -> proxy.bytes() > previousBytes);
            proxy.stallRequests(); // The response to the last request now passes.
            assertThat(socket.getInputStream().read()).isEqualTo(2);
            assertNoEcho(socket, 3);

            proxy.heal();
            assertThat(socket.getInputStream().read()).isEqualTo(3);
            assertThat(proxy.bytes() - previousBytes).isEqualTo(4);
        }
    }

    @Test
    void stallsOnlyOpenConnections() throws IOException {
        try (Socket oldSocket = connect();
                Socket newSocket = new Socket()) {
            assertThat(echo(oldSocket, 1)).isEqualTo(1);

            proxy.stallOpenConnections();

            assertNoEcho(oldSocket, 2);
            newSocket.connect(proxy.address());
            assertThat(echo(newSocket, 3)).isEqualTo(3);
        }
    }

    @Test
    void refuseRejectsNewConnections() throws IOException {
        try (Socket oldSocket = connect()) {
            echo(oldSocket, 1);

            proxy.refuse();

            assertThatThrownBy(() -> echo(oldSocket, 2)).isInstanceOf(SocketException.class);
            assertThatThrownBy(this::connect).isInstanceOf(ConnectException.class);
        }
        proxy.heal();
        try (Socket newSocket = connect()) {
            assertThat(echo(newSocket, 3)).isEqualTo(3);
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

    private static void assertNoEcho(Socket socket, int value) throws IOException {
        socket.setSoTimeout(100);
        assertThatThrownBy(() -> echo(socket, value)).isInstanceOf(SocketTimeoutException.class);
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
