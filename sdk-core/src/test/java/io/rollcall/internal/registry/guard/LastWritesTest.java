package io.rollcall.internal.registry.guard;

import static io.rollcall.testing.ScriptedRegistry.RequestKind.REGISTER;
import static io.rollcall.testing.ScriptedRegistry.RequestKind.RENEW;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rollcall.model.InstanceStatus;
import io.rollcall.model.ServiceInstance;
import io.rollcall.registry.Lease;
import io.rollcall.registry.RegistryException;
import io.rollcall.registry.RegistryException.Kind;
import io.rollcall.testing.ScriptedRegistry;
import io.rollcall.testing.VirtualScheduler;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class LastWritesTest {
    private static final ServiceInstance ORDERS =
            ServiceInstance.named("orders").id("o-1").host("10.0.0.1").port(80).build();
    private static final ServiceInstance DRAINING_ORDERS =
            ORDERS.toBuilder().status(InstanceStatus.DRAINING).build();

    private final VirtualScheduler time = new VirtualScheduler();
    private final ScriptedRegistry a = new ScriptedRegistry(time);
    private final ScriptedRegistry b = new ScriptedRegistry(time);
    private final LastWrites writes = new LastWrites();

    LastWritesTest() {
        writes.register(a, ORDERS);
    }

    private static void failAt(ScriptedRegistry endpoint, Runnable request) {
        endpoint.failWith(Kind.TIMEOUT);
        assertThatThrownBy(request::run).isInstanceOf(RegistryException.class);
        endpoint.heal();
    }

    @Test
    void rewritesOnceAfterEachMove() {
        List.of(b, b, a, a).forEach(endpoint -> writes.renew(endpoint, ORDERS));

        assertThat(b.requestKinds()).containsExactly(REGISTER, RENEW);
        assertThat(a.requestKinds()).containsExactly(REGISTER, REGISTER, RENEW);
    }

    @Test
    void returnsLeaseOfNewEndpoint() {
        b.setOperatorStatus(InstanceStatus.DOWN);

        assertThat(writes.renew(b, ORDERS)).map(Lease::operatorStatus).contains(InstanceStatus.DOWN);
    }

    @Test
    void writesNothingAfterFailedHeartbeats() {
        failAt(a, () -> writes.renew(a, ORDERS));
        failAt(b, () -> writes.renew(b, ORDERS));

        writes.renew(a, ORDERS);

        assertThat(a.requestKinds()).containsExactly(REGISTER, RENEW, RENEW);
    }

    @Test
    void correctsFailedChangeThatIsAppliedAfterALaterChange() {
        ServiceInstance delayedWrite = ORDERS.toBuilder().weight(0).build();
        ServiceInstance lastWrite = ORDERS.toBuilder().weight(5).build();
        failAt(a, () -> writes.register(a, delayedWrite));
        writes.register(a, lastWrite);
        a.register(delayedWrite);

        writes.renew(a, lastWrite);

        assertThat(a.registered()).containsExactly(lastWrite);
        assertThat(a.requestKinds()).endsWith(REGISTER);
    }

    @Test
    void correctsFirstRegistrationThatIsAppliedAfterAChange() {
        ServiceInstance first = ORDERS.toBuilder().id("o-2").build();
        ServiceInstance lastWrite = first.toBuilder().weight(0).build();
        failAt(b, () -> writes.register(b, first));
        writes.register(b, lastWrite);

        writes.renew(b, lastWrite);

        assertThat(b.requestKinds()).containsExactly(REGISTER, REGISTER, REGISTER);
    }

    enum FailedWrite {
        NEW_REGISTRATION,
        REWRITE_IN_HEARTBEAT,
        HEARTBEAT
    }

    private void failWrite(FailedWrite failedWrite) {
        switch (failedWrite) {
            case NEW_REGISTRATION -> failAt(a, () -> writes.register(a, ORDERS));
            case REWRITE_IN_HEARTBEAT -> failAt(b, () -> writes.renew(b, ORDERS));
            case HEARTBEAT -> failAt(a, () -> writes.renew(a, ORDERS));
        }
    }

    @ParameterizedTest
    @EnumSource
    void rewritesOnceAfterChangeThatFollowsFailedWrite(FailedWrite failedWrite) {
        ServiceInstance lastWrite = ORDERS.toBuilder().weight(0).build();
        failWrite(failedWrite);
        writes.renew(a, ORDERS);
        writes.register(a, lastWrite);
        a.register(ORDERS);

        writes.renew(a, lastWrite);
        writes.renew(a, lastWrite);

        assertThat(a.registered()).containsExactly(lastWrite);
        assertThat(a.requestKinds()).endsWith(REGISTER, RENEW);
    }

    @ParameterizedTest
    @EnumSource
    void rewritesOnceAfterStatusChangeThatFollowsFailedWrite(FailedWrite failedWrite) {
        failWrite(failedWrite);
        writes.renew(a, DRAINING_ORDERS);

        writes.renew(a, DRAINING_ORDERS);
        writes.renew(a, DRAINING_ORDERS);

        assertThat(a.requestKinds()).endsWith(RENEW, REGISTER, RENEW);
    }

    @ParameterizedTest
    @EnumSource
    void writesNothingAfterFailedWriteWithoutLaterChange(FailedWrite failedWrite) {
        failWrite(failedWrite);

        writes.renew(a, ORDERS);
        writes.renew(a, ORDERS);

        assertThat(a.requestKinds()).endsWith(RENEW, RENEW);
    }

    @Test
    void writesNothingAfterChangeWithoutFailure() {
        writes.renew(a, DRAINING_ORDERS);
        writes.renew(a, DRAINING_ORDERS);

        assertThat(a.requestKinds()).containsExactly(REGISTER, RENEW, RENEW);
    }

    @Test
    void rewritesAfterRetriedHeartbeatThatUndoesFailedChange() {
        failAt(a, () -> writes.renew(a, DRAINING_ORDERS));
        failAt(a, () -> writes.renew(a, ORDERS));
        writes.renew(a, ORDERS);

        writes.renew(a, ORDERS);
        writes.renew(a, ORDERS);

        assertThat(a.requestKinds()).endsWith(REGISTER, REGISTER, REGISTER, RENEW);
    }

    @Test
    void removesOnlyTheGivenGeneration() {
        ServiceInstance newerInstance = ORDERS.toBuilder().generation(2).build();
        writes.register(b, newerInstance);

        writes.remove(ORDERS);
        writes.renew(a, ORDERS);
        writes.renew(b, newerInstance);

        assertThat(a.requestKinds()).containsExactly(REGISTER, REGISTER);
        assertThat(b.requestKinds()).containsExactly(REGISTER, RENEW);
    }

    @Test
    void writesNothingAfterRejectedChange() {
        a.failWith(Kind.INVALID);
        assertThatThrownBy(() -> writes.register(a, ORDERS.toBuilder().weight(5).build()))
                .isInstanceOf(RegistryException.class);
        a.heal();

        writes.renew(a, ORDERS);

        assertThat(a.requestKinds()).containsExactly(REGISTER, REGISTER, RENEW);
    }
}
