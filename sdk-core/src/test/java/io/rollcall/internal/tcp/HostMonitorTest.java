package io.rollcall.internal.tcp;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rollcall.internal.okhttp.CallRuntime;
import io.rollcall.internal.tcp.MonitoredConnection.WaitingRequest;
import io.rollcall.testing.VirtualScheduler;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import jdk.net.ExtendedSocketOptions;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class HostMonitorTest {
    private final VirtualScheduler time = new VirtualScheduler();
    private final FakeTable table = new FakeTable();
    private final HostMonitor monitor = new HostMonitor(CallRuntime.virtual(time), Runnable::run, table);
    private final ServerSocket server = new ServerSocket(0, 5, InetAddress.getLoopbackAddress());
    private final Socket socket = new Socket(server.getInetAddress(), server.getLocalPort());
    private final MonitoredConnection connection = monitor.startMonitoring(socket);
    private final List<BooleanSupplier> offers = new ArrayList<>();
    private final WaitingRequest request = offers::add;

    HostMonitorTest() throws IOException {}

    @AfterEach
    void close() throws IOException {
        socket.close();
        server.close();
    }

    @Test
    void resetsConnectionAfterThirtySecondsWithoutAcknowledgment() throws IOException {
        try (Socket serverSide = server.accept()) {
            send(100, 3);

            advanceSeconds(29);
            assertThat(socket.isClosed()).isFalse();
            advanceSeconds(1);

            assertThat(connection.isLost()).isTrue();
            serverSide.setSoTimeout(60_000);
            assertThatThrownBy(serverSide.getInputStream()::read).isInstanceOf(SocketException.class);
        }
    }

    @Test
    void offersMoveOnlyAfterThreeRetransmissions() {
        send(100, 2);
        advanceSeconds(5);
        assertThat(offers).isEmpty();

        setRow(100, 3);
        advanceSeconds(1);

        assertThat(offers.get(0).getAsBoolean()).isTrue();
        assertThat(socket.isClosed()).isTrue();
        assertThatThrownBy(() -> connection.onRead(time.nanoTime())).hasMessageContaining("stopped acknowledging");
    }

    @Test
    void rejectsMoveIfDataHasArrivedSinceTheOffer() throws IOException {
        send(100, 3);
        advanceSeconds(2);

        connection.onRead(time.nanoTime());

        assertThat(offers.get(0).getAsBoolean()).isFalse();
        assertThat(socket.isClosed()).isFalse();
    }

    @Test
    void neverReadsTableForPromptResponses() throws IOException {
        for (int i = 0; i < 20; i++) {
            send(0, 0);
            time.advance(Duration.ofMillis(1_900));
            connection.onRead(time.nanoTime());
            connection.onResponse(request);
            connection.onReleased(request);
        }
        advanceSeconds(1);

        assertThat(table.readings).hasValue(0);
        assertThat(time.pending()).isZero();
    }

    @Test
    void readsTableOnceForSlowResponse() {
        send(0, 0);

        advanceSeconds(600);

        assertThat(table.readings).hasValue(1);
        assertThat(time.pending()).isZero();
        assertThat(socket.isClosed()).isFalse();
    }

    @Test
    void keepsUploadThatFrozenServerDoesNotRead() {
        send(4_000_000, 0);

        advanceSeconds(600);

        assertThat(offers).isEmpty();
        assertThat(socket.isClosed()).isFalse();
    }

    @Test
    void keepsUploadThatProgressesOnLossyNetwork() {
        send(4_000_000, 3);

        for (int second = 1; second <= 120; second++) {
            advanceSeconds(1);
            setRow(4_000_000 - second, 3);
        }

        assertThat(socket.isClosed()).isFalse();
    }

    @Test
    void doesNotTakeEarlierDataAsAcknowledgment() throws IOException {
        send(100, 3);
        connection.onRead(time.nanoTime()); // For example, a TLS session ticket was already on its way.

        advanceSeconds(30);

        assertThat(connection.isLost()).isTrue();
    }

    @Test
    void givesUpUnacknowledgedTlsHandshake() {
        setRow(500, 3);
        connection.onWrite(time.nanoTime());

        advanceSeconds(30);

        assertThat(connection.isLost()).isTrue();
    }

    @Test
    void doesNotCountPauseOfOwnProcess() {
        send(100, 3);

        time.leap(Duration.ofSeconds(60));
        advanceSeconds(20);

        assertThat(socket.isClosed()).isFalse();
    }

    @Test
    void readsAtMostOncePerSecond() {
        send(100, 1);

        advanceSeconds(101);

        assertThat(table.readings).hasValue(100);
    }

    @Test
    void spendsAtMostTwoPercentOfCore() {
        table.cost = Duration.ofMillis(100);
        send(100, 1);

        advanceSeconds(100);

        assertThat(table.readings).hasValue(20);
    }

    @Test
    void keepsWatchingConnectionThatOneReadingMissed() {
        table.empty = true;
        send(100, 3);
        advanceSeconds(2);
        table.empty = false;

        advanceSeconds(30);

        assertThat(connection.isLost()).isTrue();
    }

    @Test
    void stopsReadingForConnectionThatTableNeverLists() {
        table.empty = true;
        send(100, 3);

        advanceSeconds(600);

        assertThat(table.readings).hasValue(3);
        assertThat(socket.isClosed()).isFalse();
    }

    @Test
    void neverReadsUnreadableTableAgain() throws IOException {
        table.readable = false;
        send(100, 3);
        advanceSeconds(60);

        try (Socket second = new Socket(server.getInetAddress(), server.getLocalPort())) {
            monitor.startMonitoring(second).onWrite(time.nanoTime());
            advanceSeconds(60);
            assertThat(second.getKeepAlive()).isTrue();
        }

        assertThat(table.readings).hasValue(1);
        assertThat(socket.isClosed()).isFalse();
    }

    @Test
    void enablesKeepAlive() throws IOException {
        assertThat(socket.getKeepAlive()).isTrue();
        for (var option : List.of(
                ExtendedSocketOptions.TCP_KEEPIDLE,
                ExtendedSocketOptions.TCP_KEEPINTERVAL,
                ExtendedSocketOptions.TCP_KEEPCOUNT)) {
            if (socket.supportedOptions().contains(option)) {
                assertThat(socket.getOption(option)).isEqualTo(5);
            }
        }
    }

    @Test
    void recognizesExpiredKeepAliveButNotReadTimeoutOrReset() {
        connection.translateReadFailure(new SocketTimeoutException("Read timed out"));
        connection.translateReadFailure(new SocketException("Connection reset"));
        assertThat(connection.isLost()).isFalse();

        assertThat(connection.translateReadFailure(new IOException("Connection timed out")))
                .hasMessage("the host stopped acknowledging data");
    }

    @Test
    void leavesSocketAloneIfDisabled() throws IOException {
        try (Socket second = new Socket(server.getInetAddress(), server.getLocalPort())) {
            assertThat(new HostMonitor(CallRuntime.virtual(time), Runnable::run, null).startMonitoring(second))
                    .isNull();
            assertThat(second.getKeepAlive()).isFalse();
        }
    }

    @Test
    void findsConnectionByAddressesUntilItIsClosed() {
        assertThat(monitor.find(socket)).isSameAs(connection);

        connection.onClosed();

        assertThat(monitor.find(socket)).isNull();
    }

    private void send(long queuedBytes, int retransmissions) {
        setRow(queuedBytes, retransmissions);
        connection.onAcquired();
        connection.onRequestStart(request);
        connection.onWrite(time.nanoTime());
    }

    private void setRow(long queuedBytes, int retransmissions) {
        table.set(server.getLocalPort(), queuedBytes, retransmissions);
    }

    private void advanceSeconds(int seconds) {
        time.advance(Duration.ofSeconds(seconds));
    }
}
