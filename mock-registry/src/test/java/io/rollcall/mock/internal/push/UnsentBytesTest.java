package io.rollcall.mock.internal.push;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.mock.clock.VirtualClock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class UnsentBytesTest {
    private final VirtualClock clock = VirtualClock.create();
    private final UnsentBytes unsentBytes = new UnsentBytes(clock, 100_000);
    private final List<String> abortedClients = new ArrayList<>();

    @Test
    void sharedBytesCountOnce() {
        byte[] sharedBody = new byte[60_000];
        UnsentBytes.Reservation first = reserve("a", sharedBody);
        UnsentBytes.Reservation second = reserve("b", sharedBody);

        assertThat(unsentBytes.total()).isEqualTo(60_000);
        release(first);
        release(first);
        assertThat(unsentBytes.total()).isEqualTo(60_000);
        release(second);
        assertThat(unsentBytes.total()).isZero();
        assertThat(abortedClients).isEmpty();
    }

    @Test
    void evictsSlowestReadersFirst() {
        reserve("a", new byte[40_000]);
        clock.advance(Duration.ofMillis(500));
        reserve("b", new byte[40_000]);
        clock.advance(Duration.ofMillis(600));

        assertThat(reserve("c", new byte[40_000])).isNotNull();

        assertThat(abortedClients).containsExactly("a");
        assertThat(unsentBytes.total()).isEqualTo(80_000);
    }

    @Test
    void doesNotEvictNewReaders() {
        reserve("a", new byte[60_000]);

        assertThat(reserve("b", new byte[60_000])).isNull();
        assertThat(abortedClients).isEmpty();
        assertThat(unsentBytes.total()).isEqualTo(60_000);
    }

    @Test
    void closingConnectionsCountToo() {
        UnsentBytes.Reservation first = reserve("a", new byte[90_000]);
        clock.advance(Duration.ofSeconds(2));

        assertThat(reserve("b", new byte[90_000])).isNull();
        assertThat(abortedClients).containsExactly("a");
        assertThat(reserve("c", new byte[60_000])).isNotNull();
        release(first);
        assertThat(reserve("d", new byte[40_000])).isNotNull();
    }

    private UnsentBytes.@Nullable Reservation reserve(String client, byte[] bytes) {
        return unsentBytes.reserve(bytes, bytes.length, () -> abortedClients.add(client));
    }

    private static void release(UnsentBytes.@Nullable Reservation reservation) {
        Objects.requireNonNull(reservation).release();
    }
}
