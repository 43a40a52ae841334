package io.rollcall.internal.okhttp.attempt;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.testing.VirtualScheduler;
import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** Tests the check for a closed connection. A real socket would not let a test pause the thread inside a read. */
class SingleSendTest {
    private static final Duration USUAL_READ = Duration.ofNanos(1_100_000);
    private static final Duration PAUSED_READ = Duration.ofMillis(5);

    private final VirtualScheduler time = new VirtualScheduler();
    private int reads;

    @Test
    void findsClosedConnectionAfterPausedRead() throws IOException {
        try (Socket socket = socketThatTimesOut(1, PAUSED_READ)) {
            assertThat(SingleSend.isClosedByServer(socket, time)).isTrue();
        }
    }

    @Test
    void readsOpenConnectionOnce() throws IOException {
        try (Socket socket = socketThatTimesOut(Integer.MAX_VALUE, USUAL_READ)) {
            assertThat(SingleSend.isClosedByServer(socket, time)).isFalse();
            assertThat(reads).isOne();
        }
    }

    @Test
    void readsOpenConnectionOnlyTwiceIfEveryReadIsLate() throws IOException {
        try (Socket socket = socketThatTimesOut(Integer.MAX_VALUE, PAUSED_READ)) {
            socket.setSoTimeout(7_000);

            assertThat(SingleSend.isClosedByServer(socket, time)).isFalse();
            assertThat(reads).isEqualTo(2);
            assertThat(socket.getSoTimeout()).isEqualTo(7_000);
        }
    }

    /** Returns a socket whose stream ends after the given number of timeouts. */
    private Socket socketThatTimesOut(int timeouts, Duration readTime) {
        InputStream input = new InputStream() {
            @Override
            public int read() throws IOException {
                if (reads++ >= timeouts) {
                    return -1;
                }
                time.advance(readTime);
                throw new SocketTimeoutException("Read timed out");
            }

            @Override
            public int read(byte[] bytes, int offset, int length) throws IOException {
                return read();
            }
        };
        return new Socket() {
            @Override
            public InputStream getInputStream() {
                return input;
            }
        };
    }
}
