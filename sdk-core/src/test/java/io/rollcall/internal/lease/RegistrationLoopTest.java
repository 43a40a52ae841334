package io.rollcall.internal.lease;

import static io.rollcall.testing.ScriptedRegistry.RequestKind.DEREGISTER;
import static io.rollcall.testing.ScriptedRegistry.RequestKind.REGISTER;
import static io.rollcall.testing.ScriptedRegistry.RequestKind.RENEW;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rollcall.model.InstanceStatus;
import io.rollcall.model.ServiceInstance;
import io.rollcall.registration.Registration.State;
import io.rollcall.registry.RegistryException;
import io.rollcall.registry.RegistryException.Kind;
import io.rollcall.registry.security.Credentials;
import io.rollcall.registry.support.RegistryFailures;
import io.rollcall.testing.ScriptedRegistry.RecordedRequest;
import io.rollcall.testing.ScriptedRegistry.RequestKind;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RegistrationLoopTest extends RegistrarFixture {

    @Test
    void isRegisteredAndThenRenewedAtTheLeasesInterval() {
        LeaseLoop loop = register(orders());
        time.advance(ofSeconds(60));

        assertThat(registry.requestKinds()).startsWith(REGISTER, RENEW).containsOnly(REGISTER, RENEW);
        assertThat(gaps(registry.requestTimes()).subList(0, 5))
                .allSatisfy(gap -> assertThat(gap).isBetween(ofSeconds(9), ofSeconds(11)));
        assertThat(loop.state()).isEqualTo(State.REGISTERED);
        assertThat(loop.lastError()).isNull();
    }

    @Test
    void keepsHeartbeatIntervalIfResponsesAreSlow() {
        registry.afterRequest(request -> time.advance(ofSeconds(6)));
        register(orders());
        time.advance(ofSeconds(60));

        assertThat(gaps(registry.requestTimes()))
                .hasSizeGreaterThan(4)
                .allSatisfy(gap -> assertThat(gap).isBetween(ofSeconds(9), ofSeconds(11)));
    }

    @Test
    void awaitUpGivesOnlyAdviceOfLastError() {
        RegistryFailures failures = new RegistryFailures(
                "consul", new RegistryFailures.Advice("", "", "Check the token."), Credentials.none());
        registry.beforeRequest(request -> {
            throw failures.failed(RegistryException.Kind.UNAUTHORIZED, "registering", "Permission denied.");
        });
        LeaseLoop loop = register(orders());

        assertThatThrownBy(() -> loop.awaitUp(Duration.ofMillis(1)))
                .hasMessageEndingWith("not UP after 1ms; the last attempt failed: consul: registering failed:"
                        + " Permission denied. Next: Check the token.");
    }

    @Test
    void heartbeatOverrideIsUsedButNeverBeyondHalfTheLease() {
        RegistrarFixture shortInterval =
                fixtureWith(new RegistrationConfig(ofSeconds(2), ofSeconds(1), ofSeconds(5), false));
        shortInterval.register(orders());
        shortInterval.time.advance(ofSeconds(10));
        assertThat(shortInterval.registry.requests()).hasSizeBetween(5, 7);

        RegistrarFixture longInterval =
                fixtureWith(new RegistrationConfig(ofSeconds(300), ofSeconds(1), ofSeconds(5), false));
        longInterval.register(orders());
        longInterval.time.advance(ofSeconds(300));
        assertThat(longInterval.registry.requestKinds()).containsOnlyOnce(REGISTER);
    }

    @Test
    void sendsStatusWithoutWaitingForHeartbeat() {
        LeaseLoop loop = register(orders());
        time.advance(ofSeconds(1));

        setStatus(loop, InstanceStatus.DOWN);
        time.runDue();

        RecordedRequest last = registry.requests().get(registry.requests().size() - 1);
        assertThat(last.time()).isEqualTo(ofSeconds(1));
        assertThat(last.kind()).isEqualTo(RENEW);
        assertThat(last.instance().status()).isEqualTo(InstanceStatus.DOWN);
    }

    @Test
    void sendsMetadataImmediatelyByRegisteringAgain() {
        LeaseLoop loop = register(orders());
        time.advance(ofSeconds(1));

        loop.update(instance -> {
            instance.metadata("colour", "green");
        });
        time.runDue();

        assertThat(registry.requestKinds()).containsExactly(REGISTER, REGISTER);
        assertThat(registry.registered())
                .singleElement()
                .extracting(i -> i.metadata("colour"))
                .isEqualTo("green");
    }

    @Test
    void updateIsAppliedAgainIfAnotherUpdateCameFirst() {
        LeaseLoop loop = register(orders());

        loop.update(instance -> {
            loop.update(other -> other.weight(7));
            instance.metadata("colour", "green");
        });

        assertThat(registry.registered())
                .singleElement()
                .returns(7, ServiceInstance::weight)
                .returns("green", instance -> instance.metadata("colour"));
    }

    @Test
    void updateRejectsAnotherIdentity() {
        LeaseLoop loop = register(orders());

        assertThatThrownBy(() -> loop.update(instance -> instance.id("another")))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("orders/another (expected: still orders/o-1");
    }

    @Test
    void closeDrainsWaitsAndDeregisters() {
        LeaseLoop loop = register(orders());
        time.advance(ofSeconds(1));

        loop.closeAsync();
        time.runDue();
        assertThat(loop.state()).isEqualTo(State.DRAINING);
        assertThat(registry.registered())
                .singleElement()
                .extracting(ServiceInstance::status)
                .isEqualTo(InstanceStatus.DRAINING);
        time.advance(ofSeconds(1));

        assertThat(registry.requestKinds()).containsExactly(REGISTER, RENEW, DEREGISTER);
        assertThat(registry.requestTimes().get(2)).isEqualTo(ofSeconds(2));
        assertThat(loop.state()).isEqualTo(State.CLOSED);
        assertThat(registry.registered()).isEmpty();
    }

    @Test
    void deregistersWithoutDelayIfSchedulerWasShutDownFirst() {
        LeaseLoop loop = register(orders());
        time.shutdownNow();

        loop.closeAsync();

        assertThat(loop.state()).isEqualTo(State.CLOSED);
        assertThat(registry.registered()).isEmpty();
    }

    @Test
    void closesUnregisteredInstanceWithoutRegistry() {
        registry.failWith(Kind.UNAUTHORIZED);
        LeaseLoop loop = register(orders());
        time.advance(ofSeconds(60));

        assertThat(loop.closeAsync()).isCompletedWithValue(State.CLOSED);
        assertThat(registry.requestKinds()).doesNotContain(DEREGISTER);
    }

    @Test
    void awaitUpNamesTheLastErrorAndWhatToDo() {
        registry.failWith(Kind.UNAUTHORIZED);
        LeaseLoop loop = register(orders());
        time.runDue();

        assertThatThrownBy(() -> loop.awaitUp(Duration.ofMillis(1)))
                .isInstanceOf(RegistryException.class)
                .hasMessageContaining("orders/o-1 REGISTERING: not UP after 1ms")
                .hasMessageContaining("the last attempt failed: scripted UNAUTHORIZED")
                .hasMessageContaining("Next: ");
    }

    @Test
    void awaitUpWaitsForStatusUp() {
        LeaseLoop loop =
                register(orders().toBuilder().status(InstanceStatus.STARTING).build());
        time.runDue();
        assertThat(loop.whenUp()).isNotDone();

        setStatus(loop, InstanceStatus.UP);
        time.runDue();

        assertThat(loop.whenUp()).isCompleted();
        loop.awaitUp(Duration.ZERO);
    }

    @Test
    void secondRegistrationOfAnIdIsRejected() {
        register(orders());

        assertThatThrownBy(() -> register(orders()))
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("orders/o-1: already registered by this process");
    }

    @Test
    void failFastFailsWithTheFirstFailureAndLeavesNothingBehind() {
        RegistrarFixture failFast = fixtureWith(new RegistrationConfig(null, ofSeconds(1), ofSeconds(5), true));
        failFast.registry.failWith(Kind.UNAUTHORIZED);

        assertThatThrownBy(() -> failFast.register(orders())).isInstanceOf(RegistryException.class);
        failFast.time.advance(ofSeconds(60));

        assertThat(failFast.registry.requestKinds()).containsExactly(REGISTER);
        assertThat(failFast.registrar.registrations()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"UNAVAILABLE, 1", "UNAVAILABLE, 9", "TIMEOUT, 5"})
    void failFastRetriesTransientFailures(Kind kind, int outageSeconds) {
        RegistrarFixture failFast = fixtureWith(new RegistrationConfig(null, ofSeconds(1), ofSeconds(5), true));
        failFast.registry.beforeRequest(request -> {
            if (request.time().toSeconds() < outageSeconds) {
                throw new RegistryException(kind, "outage");
            }
        });
        failFast.advanceAfterNextRequest(LeaseLoop.FAIL_FAST_TIMEOUT);

        assertThat(failFast.register(orders()).isUp()).isTrue();
    }

    @ParameterizedTest
    @CsvSource({"UNAUTHORIZED, 0", "UNAVAILABLE, 10"})
    void failFastGivesUpWithinItsTimeout(Kind kind, int seconds) {
        RegistrarFixture failFast = fixtureWith(new RegistrationConfig(null, ofSeconds(1), ofSeconds(5), true));
        failFast.registry.failWith(kind);
        AtomicBoolean hasGivenUp = new AtomicBoolean();
        failFast.ioExecutor = task -> {
            failFast.ioExecutor = Runnable::run;
            task.run();
            failFast.time.advance(ofSeconds(seconds));
            hasGivenUp.set(
                    failFast.registrar.registrations().get(0).whenFirstResult().isDone());
        };

        assertThatThrownBy(() -> failFast.register(orders())).hasMessage("scripted " + kind);

        assertThat(hasGivenUp).isTrue();
    }

    @Test
    void failFastStopsWaitingIfTheRegistrarCloses() {
        RegistrarFixture failFast = fixtureWith(new RegistrationConfig(null, ofSeconds(1), ofSeconds(5), true));
        failFast.registry.failWith(Kind.UNAVAILABLE);
        failFast.ioExecutor = task -> {
            failFast.ioExecutor = Runnable::run;
            task.run();
            failFast.registrar.closeAsync();
        };

        assertThatThrownBy(() -> failFast.register(orders()))
                .hasMessageContaining("closed before its first registration");
    }

    @Test
    void failFastEndsAfterOneRemovalAndRetriesInTheBackground() {
        RegistrarFixture failFast = fixtureWith(new RegistrationConfig(null, ofSeconds(1), ofSeconds(5), true));
        failFast.registry.failWith(Kind.TIMEOUT);
        failFast.delayNextRequest(LeaseLoop.FAIL_FAST_TIMEOUT);

        assertThatThrownBy(() -> failFast.register(orders())).isInstanceOf(RegistryException.class);
        failFast.time.advance(ofSeconds(5));

        assertThat(failFast.registry.requestKinds()).containsExactly(REGISTER, DEREGISTER);
        assertThat(failFast.registrar.registrations()).isEmpty();
        failFast.registry.heal();
        failFast.time.advance(ofSeconds(60));
        assertThat(failFast.registry.requestKinds()).containsExactly(REGISTER, DEREGISTER, DEREGISTER);
    }

    @Test
    void closingTheRegistrarClosesAllInParallel() {
        IntStream.range(0, 50)
                .forEach(i -> register(orders().toBuilder().id("o-" + i).build()));
        time.advance(ofSeconds(5));

        assertThat(registrar.closeAsync()).isNotDone();
        time.advance(ofSeconds(1));

        assertThat(registrar.closeAsync()).isCompleted();
        assertThat(registry.registered()).isEmpty();
        assertThat(time.pending()).isZero();
        assertThatThrownBy(() -> register(orders())).isInstanceOf(IllegalStateException.class);
    }

    static List<Duration> gaps(List<Duration> times) {
        List<Duration> gaps = new ArrayList<>();
        for (int i = 1; i < times.size(); i++) {
            gaps.add(times.get(i).minus(times.get(i - 1)));
        }
        return gaps;
    }

    @Test
    void needsAPortAndNoWebServer() {
        register(ServiceInstance.named("worker").port(9000).build());
        time.runDue();

        assertThat(registry.registered()).singleElement().satisfies(instance -> {
            assertThat(instance.authority()).isEqualTo("192.0.2.7:9000");
            assertThat(instance.generation()).isPositive();
        });
        assertThat(registry.requestKinds()).containsExactly(RequestKind.REGISTER);
    }
}
