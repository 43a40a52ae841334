package io.rollcall.registry.internal.lease;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rollcall.model.InstanceStatus;
import io.rollcall.model.ServiceInstance;
import io.rollcall.registry.Lease;
import io.rollcall.time.TimeSource;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class JointHeartbeatsTest {
    private static final Duration PERIOD = Duration.ofSeconds(10);

    private long nanos;
    private final List<List<String>> batches = new ArrayList<>();
    private @Nullable Set<String> rejectedKeys = Set.of();
    private final JointHeartbeats heartbeats = new JointHeartbeats(new FakeClock(), instances -> {
        batches.add(instances.stream().map(ServiceInstance::id).toList());
        return rejectedKeys;
    });

    private final class FakeClock implements TimeSource {
        @Override
        public long nanoTime() {
            return nanos;
        }

        @Override
        public long currentTimeMillis() {
            return 0;
        }
    }

    private ServiceInstance register(String id) {
        ServiceInstance instance =
                ServiceInstance.named("users").id(id).host("h").port(1).build();
        heartbeats.register(instance, () -> new Lease(PERIOD.multipliedBy(3), PERIOD));
        return instance;
    }

    private void advance(Duration duration) {
        nanos += duration.toNanos();
    }

    @Test
    void firstThatIsDueRenewsAllOthers() {
        ServiceInstance a = register("a");
        ServiceInstance b = register("b");
        advance(PERIOD);

        assertThat(heartbeats.renew(a)).isTrue();
        advance(Duration.ofSeconds(1));
        assertThat(heartbeats.renew(b)).isTrue();

        assertThat(batches).containsExactly(List.of("a", "b"));
        advance(PERIOD);
        assertThat(heartbeats.renew(b)).isTrue();
        assertThat(batches).hasSize(2);
    }

    @Test
    void singleOrChangedInstanceSendsSeparateHeartbeat() {
        ServiceInstance a = register("a");
        assertThat(heartbeats.renew(a)).isFalse();
        register("b");
        ServiceInstance drainingInstance =
                a.toBuilder().status(InstanceStatus.DRAINING).build();

        assertThat(heartbeats.renew(drainingInstance)).isFalse();
        heartbeats.renewAlone(drainingInstance, () -> {});
        advance(PERIOD);

        assertThat(heartbeats.renew(drainingInstance)).isTrue();
    }

    @Test
    void dropsAbandonedInstanceFromBatch() {
        register("abandoned");
        ServiceInstance b = register("b");
        ServiceInstance c = register("c");
        for (int i = 0; i < 3; i++) {
            advance(PERIOD);
            heartbeats.renew(b);
            heartbeats.renew(c);
        }

        assertThat(batches.get(1)).contains("abandoned");
        assertThat(batches.get(2)).doesNotContain("abandoned");
    }

    @Test
    void keepsInstanceInBatchIfSeparateHeartbeatFails() {
        ServiceInstance a = register("a");
        ServiceInstance b = register("b");
        ServiceInstance drainingInstance =
                a.toBuilder().status(InstanceStatus.DRAINING).build();
        advance(PERIOD);

        assertThatThrownBy(() -> heartbeats.renewAlone(drainingInstance, () -> {
                    throw new IllegalStateException("The registry does not answer.");
                }))
                .isInstanceOf(IllegalStateException.class);

        assertThat(heartbeats.renew(b)).isTrue();
        assertThat(batches).containsExactly(List.of("a", "b"));
        assertThat(heartbeats.renew(drainingInstance)).isFalse();
    }

    @Test
    void rejectedInstanceSendsSeparateHeartbeat() {
        ServiceInstance a = register("a");
        ServiceInstance b = register("b");
        advance(PERIOD);
        rejectedKeys = Set.of("users/a");

        assertThat(heartbeats.renew(a)).isFalse();
        assertThat(heartbeats.renew(a)).isFalse();
        assertThat(batches).hasSize(1);
        assertThat(heartbeats.renew(b)).isFalse(); // Only one instance is left.
    }

    @Test
    void retriesBatchingLaterIfUnsupported() {
        ServiceInstance a = register("a");
        register("b");
        advance(PERIOD);
        rejectedKeys = null;
        assertThat(heartbeats.renew(a)).isFalse();
        advance(PERIOD);
        assertThat(heartbeats.renew(a)).isFalse();
        assertThat(batches).hasSize(1);

        advance(Duration.ofMinutes(10));
        rejectedKeys = Set.of();

        assertThat(heartbeats.renew(a)).isTrue();
        assertThat(batches).hasSize(2);
    }
}
