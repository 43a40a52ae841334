package io.rollcall.internal.lease;

import static io.rollcall.testing.ScriptedRegistry.RequestKind.DEREGISTER;
import static io.rollcall.testing.ScriptedRegistry.RequestKind.REGISTER;
import static io.rollcall.testing.ScriptedRegistry.RequestKind.RENEW;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.internal.health.Health;
import io.rollcall.model.InstanceStatus;
import io.rollcall.model.ServiceInstance;
import io.rollcall.registration.Registration.State;
import io.rollcall.registry.RegistryException.Kind;
import io.rollcall.testing.ScriptedRegistry.RecordedRequest;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** How the results of health checks affect a registration. */
class RegistrationHealthTest extends RegistrarFixture {

    @BeforeEach
    void start() {
        health = Health.of(InstanceStatus.STARTING, "db: no result yet");
    }

    @Test
    void isStartingUntilFirstResultAndThenUp() {
        LeaseLoop loop = register(orders());
        time.advance(ofSeconds(1));
        assertThat(statuses()).containsExactly(InstanceStatus.STARTING);
        assertThat(loop.whenUp()).isNotDone();
        assertThat(loop.isUp()).isFalse();

        reportHealth(InstanceStatus.UP);

        assertThat(statuses()).containsExactly(InstanceStatus.STARTING, InstanceStatus.UP);
        assertThat(loop.whenUp()).isCompleted();
        assertThat(loop.isUp()).isTrue();
        assertThat(events).containsExactly("REGISTERING → REGISTERED", "healthy");
    }

    @Test
    void registersWithExistingResultImmediately() {
        reportHealth(InstanceStatus.UP);
        register(orders());
        time.runDue();

        assertThat(statuses()).containsExactly(InstanceStatus.UP);
    }

    @Test
    void sendsResultWithoutWaitingForHeartbeat() {
        LeaseLoop loop = registerHealthyInstance();

        reportHealth(InstanceStatus.DOWN);

        assertThat(statuses()).endsWith(InstanceStatus.DOWN);
        assertThat(time.elapsed()).isEqualTo(ofSeconds(1));
        assertThat(loop.instance().status()).isEqualTo(InstanceStatus.DOWN);
        assertThat(loop.state()).isEqualTo(State.REGISTERED);
        assertThat(events).last().isEqualTo("unhealthy: db: found DOWN");
        reportHealth(InstanceStatus.UP);
        assertThat(statuses()).endsWith(InstanceStatus.DOWN, InstanceStatus.UP);
    }

    @Test
    void keepsUserDrainAndSendsResultAfterIt() {
        LeaseLoop loop = registerHealthyInstance();
        loop.drain();
        time.runDue();

        reportHealth(InstanceStatus.DOWN);
        reportHealth(InstanceStatus.UP);
        reportHealth(InstanceStatus.DOWN);
        assertThat(statuses()).containsExactly(InstanceStatus.UP, InstanceStatus.DRAINING);
        setStatus(loop, InstanceStatus.UP);
        time.runDue();

        assertThat(statuses()).endsWith(InstanceStatus.DRAINING, InstanceStatus.DOWN);
    }

    @Test
    void updateWhileDownDoesNotStoreCheckResultAsUserStatus() {
        LeaseLoop loop = registerHealthyInstance();
        reportHealth(InstanceStatus.DOWN);

        loop.update(instance -> instance.weight(7));
        time.runDue();
        reportHealth(InstanceStatus.UP);

        assertThat(registry.registered()).singleElement().satisfies(entry -> {
            assertThat(entry.status()).isEqualTo(InstanceStatus.UP);
            assertThat(entry.weight()).isEqualTo(7);
        });
    }

    @Test
    void reRegistrationSendsTheNewestResult() {
        registerHealthyInstance();
        registry.failWith(Kind.UNAVAILABLE);
        reportHealth(InstanceStatus.DOWN);
        registry.loseData();
        registry.heal();
        time.advance(ofSeconds(20));

        assertThat(registry.registered())
                .singleElement()
                .extracting(ServiceInstance::status)
                .isEqualTo(InstanceStatus.DOWN);
        assertThat(registry.requestKinds()).endsWith(REGISTER, RENEW);
    }

    @Test
    void resultAfterTheRemovalIsNotSent() {
        LeaseLoop loop = registerHealthyInstance();
        loop.closeAsync();
        time.advance(ofMillis(500));
        reportHealth(InstanceStatus.DOWN);
        time.advance(ofSeconds(1));
        reportHealth(InstanceStatus.UP);
        time.advance(ofSeconds(60));

        assertThat(registry.requestKinds()).endsWith(DEREGISTER).containsOnlyOnce(DEREGISTER);
        assertThat(statuses()).containsExactly(InstanceStatus.UP, InstanceStatus.DRAINING, InstanceStatus.DRAINING);
        assertThat(events).noneMatch(event -> event.startsWith("unhealthy"));
        assertThat(loop.state()).isEqualTo(State.CLOSED);
    }

    private LeaseLoop registerHealthyInstance() {
        reportHealth(InstanceStatus.UP);
        LeaseLoop loop = register(orders());
        time.advance(ofSeconds(1));
        return loop;
    }

    private void reportHealth(InstanceStatus status) {
        health = Health.of(status, status == InstanceStatus.UP ? "" : "db: found " + status);
        registrar.onHealthChanged();
        time.runDue();
    }

    private List<InstanceStatus> statuses() {
        return registry.requests().stream()
                .map(RecordedRequest::instance)
                .map(ServiceInstance::status)
                .toList();
    }
}
