package io.rollcall.mock.internal.push;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.mock.clock.VirtualClock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class UnsentBytesTest {
    private final VirtualClock clock = VirtualClock.create();
    private final UnsentBytes unsent = new UnsentBytes(clock, 100_000);
    private final List<String> aborted = new ArrayList<>();

    @Test
    @Tag("F38")
    void sharedBytesCountOnce() {
        byte[] shared = new byte[60_000];
        UnsentBytes.Hold first = hold("a", shared);
        UnsentBytes.Hold second = hold("b", shared);

        assertThat(unsent.total()).isEqualTo(60_000);
        release(first);
        release(first);
        assertThat(unsent.total()).isEqualTo(60_000);
        release(second);
        assertThat(unsent.total()).isZero();
        assertThat(aborted).isEmpty();
    }

    @Test
    @Tag("F38")
    void evictsSlowestReadersFirst() {
        hold("a", new byte[40_000]);
        clock.advance(Duration.ofMillis(500));
        hold("b", new byte[40_000]);
        clock.advance(Duration.ofMillis(600));

        assertThat(hold("c", new byte[40_000])).isNotNull();

        assertThat(aborted).containsExactly("a");
        assertThat(unsent.total()).isEqualTo(80_000);
    }

    @Test
    @Tag("F38")
    void doesNotEvictNewReaders() {
        hold("a", new byte[60_000]);

        assertThat(hold("b", new byte[60_000])).isNull();
        assertThat(aborted).isEmpty();
        assertThat(unsent.total()).isEqualTo(60_000);
    }

    @Test
    @Tag("F38")
    void closingConnectionsCountToo() {
        UnsentBytes.Hold first = hold("a", new byte[90_000]);
        clock.advance(Duration.ofSeconds(2));

        assertThat(hold("b", new byte[90_000])).isNull();
        assertThat(aborted).containsExactly("a");
        assertThat(hold("c", new byte[60_000])).isNotNull();
        release(first);
        assertThat(hold("d", new byte[40_000])).isNotNull();
    }

    private UnsentBytes.@Nullable Hold hold(String client, byte[] bytes) {
        return unsent.hold(bytes, bytes.length, () -> aborted.add(client));
    }

    private static void release(UnsentBytes.@Nullable Hold hold) {
        Objects.requireNonNull(hold).release();
    }
}
