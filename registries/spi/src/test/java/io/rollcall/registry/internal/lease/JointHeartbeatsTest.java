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
    private final List<List<String>> sent = new ArrayList<>();
    private @Nullable Set<String> refused = Set.of();
    private final JointHeartbeats heartbeats = new JointHeartbeats(new Time(), instances -> {
        sent.add(instances.stream().map(ServiceInstance::id).toList());
        return refused;
    });

    private final class Time implements TimeSource {
        @Override
        public long nanoTime() {
            return nanos;
        }

        @Override
        public long currentTimeMillis() {
            return 0;
        }
    }

    private ServiceInstance registered(String id) {
        ServiceInstance instance =
                ServiceInstance.named("users").id(id).host("h").port(1).build();
        heartbeats.register(instance, () -> new Lease(PERIOD.multipliedBy(3), PERIOD));
        return instance;
    }

    private void pass(Duration duration) {
        nanos += duration.toNanos();
    }

    @Test
    void firstThatIsDueRenewsAllOthers() {
        ServiceInstance a = registered("a");
        ServiceInstance b = registered("b");
        pass(PERIOD);

        assertThat(heartbeats.renew(a)).isTrue();
        pass(Duration.ofSeconds(1));
        assertThat(heartbeats.renew(b)).isTrue();

        assertThat(sent).containsExactly(List.of("a", "b"));
        pass(PERIOD);
        assertThat(heartbeats.renew(b)).isTrue();
        assertThat(sent).hasSize(2);
    }

    @Test
    void singleOrChangedInstanceSendsSeparateHeartbeat() {
        ServiceInstance a = registered("a");
        assertThat(heartbeats.renew(a)).isFalse();
        registered("b");
        ServiceInstance draining = a.toBuilder().status(InstanceStatus.DRAINING).build();

        assertThat(heartbeats.renew(draining)).isFalse();
        heartbeats.renewAlone(draining, () -> {});
        pass(PERIOD);

        assertThat(heartbeats.renew(draining)).isTrue();
    }

    @Test
    void instanceThatNobodyRenewsAnyMoreIsNotKeptAliveByOthers() {
        registered("abandoned");
        ServiceInstance b = registered("b");
        ServiceInstance c = registered("c");
        for (int i = 0; i < 3; i++) {
            pass(PERIOD);
            heartbeats.renew(b);
            heartbeats.renew(c);
        }

        assertThat(sent.get(1)).contains("abandoned");
        assertThat(sent.get(2)).doesNotContain("abandoned");
    }

    @Test
    void instanceWhoseOwnHeartbeatFailedIsRenewedByOthersAndTriesAgain() {
        ServiceInstance a = registered("a");
        ServiceInstance b = registered("b");
        ServiceInstance draining = a.toBuilder().status(InstanceStatus.DRAINING).build();
        pass(PERIOD);

        assertThatThrownBy(() -> heartbeats.renewAlone(draining, () -> {
                    throw new IllegalStateException("The registry does not answer.");
                }))
                .isInstanceOf(IllegalStateException.class);

        assertThat(heartbeats.renew(b)).isTrue();
        assertThat(sent).containsExactly(List.of("a", "b"));
        assertThat(heartbeats.renew(draining)).isFalse();
    }

    @Test
    void rejectedInstanceSendsSeparateHeartbeat() {
        ServiceInstance a = registered("a");
        ServiceInstance b = registered("b");
        pass(PERIOD);
        refused = Set.of("users/a");

        assertThat(heartbeats.renew(a)).isFalse();
        assertThat(heartbeats.renew(a)).isFalse();
        assertThat(sent).hasSize(1);
        assertThat(heartbeats.renew(b)).isFalse(); // Only one instance is left.
    }

    @Test
    void retriesBatchingLaterIfUnsupported() {
        ServiceInstance a = registered("a");
        registered("b");
        pass(PERIOD);
        refused = null;
        assertThat(heartbeats.renew(a)).isFalse();
        pass(PERIOD);
        assertThat(heartbeats.renew(a)).isFalse();
        assertThat(sent).hasSize(1);

        pass(Duration.ofMinutes(10));
        refused = Set.of();

        assertThat(heartbeats.renew(a)).isTrue();
        assertThat(sent).hasSize(2);
    }
}
