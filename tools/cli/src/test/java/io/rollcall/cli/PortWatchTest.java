package io.rollcall.cli;

import static io.rollcall.model.InstanceStatus.DOWN;
import static io.rollcall.model.InstanceStatus.UP;
import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.mock.net.HeldPort;
import io.rollcall.model.InstanceStatus;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** The open and the closed port stand for one process that starts and stops. */
class PortWatchTest {
    private static final Duration TTL = Duration.ofSeconds(30);

    private final AtomicLong nanoTime = new AtomicLong();
    private final PortWatch watch = new PortWatch(nanoTime::get);

    @AutoClose
    private final ServerSocket openPort = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());

    @AutoClose
    private final HeldPort closedPort = HeldPort.at(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));

    PortWatchTest() throws IOException {}

    @Test
    void reportsDownAfterWholeTtlAndUpAtFirstSuccess() {
        assertThat(checkAfter(0, true)).isEqualTo(UP);
        assertThat(watch.interval(TTL)).hasSeconds(10);

        assertThat(checkAfter(10, false)).isEqualTo(UP);
        assertThat(checkAfter(29, false)).isEqualTo(UP);
        assertThat(checkAfter(1, false)).isEqualTo(DOWN);
        assertThat(watch.interval(TTL)).hasSeconds(1);

        assertThat(checkAfter(1, true)).isEqualTo(UP);
    }

    @Test
    void quickRestartsChangeNothing() {
        for (int i = 0; i < 3; i++) {
            assertThat(checkAfter(1, true)).isEqualTo(UP);
            assertThat(checkAfter(1, false)).isEqualTo(UP);
            assertThat(checkAfter(20, false)).isEqualTo(UP);
        }
    }

    @Test
    void portThatWasNeverOpenStaysUp() {
        checkAfter(0, false);

        assertThat(checkAfter(3_600, false)).isEqualTo(UP);
    }

    private InstanceStatus checkAfter(int seconds, boolean isOpen) {
        nanoTime.addAndGet(Duration.ofSeconds(seconds).toNanos());
        return watch.check("127.0.0.1", isOpen ? openPort.getLocalPort() : closedPort.port(), TTL);
    }
}
