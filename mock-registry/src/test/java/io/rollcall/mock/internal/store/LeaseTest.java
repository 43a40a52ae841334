package io.rollcall.mock.internal.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rollcall.mock.instance.RegisteredStatus;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class LeaseTest {
    private static final Duration TTL = Duration.ofSeconds(30);
    private static final Duration MIN_DURATION = Duration.ofNanos(1);

    private final StoreFixture fixture = new StoreFixture().withSweeper();

    /** Fault: A killed instance stays listed for twice its lease duration (eureka#1450). */
    @Test
    void hidesExpiredInstanceBeforeSweep() {
        fixture.advance(Duration.ofMillis(300));
        fixture.register("orders", "o-1");

        fixture.advance(TTL.minus(MIN_DURATION));
        assertThat(fixture.ids("orders")).containsExactly("o-1");
        fixture.advance(MIN_DURATION);
        assertThat(fixture.ids("orders")).isEmpty();
        assertThat(fixture.store.services()).isEmpty();
        assertThat(fixture.store.expirations()).isEqualTo(1);
    }

    @Test
    void sweepRemovesExpiredInstanceAndNotifies() {
        fixture.register("orders", "o-1");
        fixture.changes.clear();

        fixture.advance(TTL.plusSeconds(1));

        assertThat(fixture.changes).containsExactly("orders");
        assertThat(fixture.store.instances()).isZero();
    }

    @Test
    void expiresOnlyInstanceWithoutHeartbeats() {
        fixture.register("orders", "o-1");
        fixture.register("orders", "o-2");
        for (int beat = 0; beat < 10; beat++) {
            fixture.advance(Duration.ofSeconds(10));
            assertThat(fixture.heartbeat("orders", "o-1")).isEqualTo(UpdateResult.DONE);
        }
        assertThat(fixture.ids("orders")).containsExactly("o-1");
        assertThat(fixture.heartbeat("orders", "o-2")).isEqualTo(UpdateResult.UNKNOWN);
    }

    @Test
    void rejectsLateHeartbeatBeforeSweep() {
        fixture.advance(Duration.ofMillis(300));
        fixture.register("orders", "o-1");
        fixture.advance(TTL);

        assertThat(fixture.heartbeat("orders", "o-1")).isEqualTo(UpdateResult.UNKNOWN);
        assertThat(fixture.heartbeat("orders", "o-1", RegisteredStatus.DRAINING))
                .isEqualTo(UpdateResult.UNKNOWN);
        assertThat(fixture.remove("orders", "o-1")).isEqualTo(UpdateResult.UNKNOWN);
    }

    @Test
    void renewsLeaseOnStatusChange() {
        fixture.register("orders", "o-1");
        fixture.advance(Duration.ofSeconds(29));
        fixture.heartbeat("orders", "o-1", RegisteredStatus.DRAINING);
        fixture.advance(Duration.ofSeconds(29));

        assertThat(fixture.ids("orders")).containsExactly("o-1");
    }

    /** Fault: A registry process is paused, and then expires all instances when it resumes (nacos#7697). */
    @Test
    void grantsGraceAfterAPause() {
        fixture.register("orders", "o-1");
        fixture.register("orders", "o-2");

        fixture.clock.pause(Duration.ofMinutes(10));

        assertThat(fixture.ids("orders")).containsExactly("o-1", "o-2");
        fixture.advance(Duration.ofSeconds(10));
        assertThat(fixture.heartbeat("orders", "o-1")).isEqualTo(UpdateResult.DONE);
        fixture.advance(Duration.ofSeconds(20).minus(MIN_DURATION));
        assertThat(fixture.ids("orders")).containsExactly("o-1", "o-2");
        fixture.advance(MIN_DURATION);
        assertThat(fixture.ids("orders")).containsExactly("o-1");
    }

    @Test
    void graceDoesNotAddUp() {
        fixture.clock.pause(Duration.ofMinutes(10));
        fixture.register("orders", "o-1");
        fixture.advance(TTL);

        assertThat(fixture.ids("orders")).isEmpty();
    }

    @Test
    void expiresNothingOnReadBeforeFirstSweep() {
        StoreFixture unswept = new StoreFixture();
        unswept.register("orders", "o-1");
        unswept.advance(Duration.ofMinutes(10));

        assertThat(unswept.ids("orders")).containsExactly("o-1");
        assertThat(unswept.heartbeat("orders", "o-1")).isEqualTo(UpdateResult.DONE);
    }

    @Test
    void slightlyLateSweepIsNotAPause() {
        fixture.register("orders", "o-1");
        fixture.advance(Duration.ofSeconds(20));
        fixture.clock.pause(Duration.ofSeconds(10));

        assertThat(fixture.ids("orders")).isEmpty();
    }

    @Test
    void clientTimestampDoesNotAffectLease() {
        fixture.store.register(
                StoreFixture.instance("orders", "o-1").timestamp(Long.MAX_VALUE).build());
        fixture.store.register(
                StoreFixture.instance("orders", "o-2").timestamp(0L).build());

        fixture.advance(TTL.minus(MIN_DURATION));
        assertThat(fixture.ids("orders")).containsExactly("o-1", "o-2");
        fixture.advance(MIN_DURATION);
        assertThat(fixture.ids("orders")).isEmpty();
    }

    @Test
    void rejectsInvalidLeaseSettings() {
        assertThatThrownBy(() -> new LeaseConfig(
                        Duration.ofSeconds(5), Duration.ofSeconds(5), Duration.ofSeconds(1), Duration.ZERO))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessage("heartbeat: 5s (expected: shorter than the ttl 5s)");
        assertThatThrownBy(() ->
                        new LeaseConfig(Duration.ofSeconds(5), Duration.ofSeconds(1), Duration.ZERO, Duration.ZERO))
                .hasMessage("sweepInterval: 0s (expected: at least 1 ms)");
    }
}
