package io.rollcall.internal.lease;

import static io.rollcall.testing.ScriptedRegistry.RequestKind.REGISTER;
import static io.rollcall.testing.ScriptedRegistry.RequestKind.RENEW;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rollcall.internal.health.Health;
import io.rollcall.model.InstanceStatus;
import io.rollcall.model.ServiceInstance;
import io.rollcall.registration.Registration.State;
import io.rollcall.registry.RegistryException;
import io.rollcall.registry.RegistryException.Kind;
import io.rollcall.testing.FullHeapError;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests the faults that concern keeping a registration alive. */
class RegistrationFaultsTest extends RegistrarFixture {

    /** Fault: Registering again restores outdated metadata (nacos#5831). */
    @Test
    void registeringAgainSendsLatestMetadata() {
        LeaseLoop loop = register(orders());
        time.advance(ofSeconds(1));
        registry.failWith(Kind.UNAVAILABLE);
        loop.update(instance -> instance.metadata("colour", "green").weight(7));
        time.advance(ofSeconds(5));
        registry.heal();
        registry.loseData();
        time.advance(ofSeconds(11));
        registry.loseData();
        time.advance(ofSeconds(11));

        assertThat(registry.registered()).singleElement().satisfies(instance -> {
            assertThat(instance.metadata("colour")).isEqualTo("green");
            assertThat(instance.weight()).isEqualTo(7);
        });
    }

    @Test
    void changeDuringARequestIsSentAfterIt() {
        LeaseLoop loop = register(orders());
        time.advance(ofSeconds(1));
        registry.beforeRequest(request -> {
            registry.heal();
            loop.update(instance -> instance.weight(7));
        });

        setStatus(loop, InstanceStatus.DOWN);
        time.runDue();

        assertThat(registry.requestKinds()).containsExactly(REGISTER, RENEW, REGISTER);
        assertThat(registry.registered())
                .singleElement()
                .satisfies(instance -> assertThat(instance.weight()).isEqualTo(7));
    }

    /**
     * Fault: Startup hangs on a reverse DNS lookup, or the application registers the Docker bridge address
     * (spring-cloud-commons#203).
     */
    @Test
    void retriesDetectionOfUnknownHost() {
        ServiceInstance hostlessInstance =
                ServiceInstance.named("orders").port(8080).build();
        ownAddress = () -> {
            throw new IllegalStateException("host: none was found");
        };
        LeaseLoop loop = register(hostlessInstance);
        time.advance(ofSeconds(60));
        assertThat(registry.requestKinds()).isEmpty();
        assertThat(loop.problem()).contains("host: none was found");
        assertThat(loop.state()).isEqualTo(State.REGISTERING);

        ownAddress = () -> "192.0.2.7";
        time.advance(ofSeconds(10));

        assertThat(registry.registered()).singleElement().satisfies(instance -> {
            assertThat(instance.host()).isEqualTo("192.0.2.7");
            assertThat(instance.id())
                    .startsWith("orders-unknown-")
                    .isEqualTo(loop.instance().id());
        });
        assertThat(loop.isUp()).isTrue();
    }

    /**
     * Fault: An internal error, such as a jar that is replaced at runtime, makes the heartbeat loop repeat without a
     * delay.
     */
    @Test
    void backsOffIfFailureCannotBeLogged() {
        ownAddress = () -> {
            throw new IllegalStateException("host: none was found");
        };
        register(ServiceInstance.named("orders").port(8080).build());
        AtomicInteger iterations = new AtomicInteger();
        AtomicBoolean logged = new AtomicBoolean();
        ownAddress = () -> {
            iterations.incrementAndGet();
            throw new IllegalArgumentException("a bug") {
                @Override
                public @Nullable Throwable getCause() {
                    if (logged.getAndSet(true)) {
                        return null;
                    }
                    throw new NoClassDefFoundError("the jar was replaced while the process runs");
                }
            };
        };

        while (iterations.get() == 0) {
            time.advance(Duration.ofMillis(1));
        }

        assertThat(iterations).hasValue(1);
    }

    @Test
    void keepsHostSetDuringDetection() {
        ownAddress = () -> {
            throw new IllegalStateException("host: none was found");
        };
        LeaseLoop loop = register(ServiceInstance.named("orders").port(8080).build());
        ownAddress = () -> {
            loop.update(instance -> instance.host("10.0.0.9"));
            return "192.0.2.7";
        };
        time.advance(ofSeconds(10));

        assertThat(registry.registered()).extracting(ServiceInstance::host).containsExactly("10.0.0.9");
    }

    @Test
    void unknownHostsHaveDifferentIds() {
        ownAddress = () -> {
            throw new IllegalStateException("host: none was found");
        };
        ServiceInstance hostlessInstance =
                ServiceInstance.named("o".repeat(128)).port(8080).build();

        assertThat(registrar.fillDefaults(hostlessInstance).instance().id())
                .isNotEqualTo(
                        registrar.fillDefaults(hostlessInstance).instance().id());
    }

    @Test
    void unknownHostIsNotRemoved() {
        ownAddress = () -> {
            throw new IllegalStateException("host: none was found");
        };
        LeaseLoop loop = register(ServiceInstance.named("orders").port(8080).build());
        time.advance(ofSeconds(5));

        loop.closeAsync();

        assertThat(loop.state()).isEqualTo(State.CLOSED);
        assertThat(registry.requestKinds()).isEmpty();
    }

    @Test
    void closingDuringDetectionOfHostSendsNothing() {
        ownAddress = () -> {
            throw new IllegalStateException("host: none was found");
        };
        LeaseLoop loop = register(ServiceInstance.named("orders").port(8080).build());
        ownAddress = () -> {
            loop.closeAsync();
            return "192.0.2.7";
        };

        time.advance(ofSeconds(60));

        assertThat(events).containsExactly("REGISTERING → CLOSED");
        assertThat(registry.requestKinds()).isEmpty();
    }

    /** Fault: A registry restarts with no data, and the instances never register again (spring-cloud-consul#197). */
    @Test
    void registersAgainAfterRegistryIsEmptied() {
        LeaseLoop loop = register(orders());
        time.advance(ofSeconds(25));
        registry.loseData();

        time.advance(ofSeconds(11));

        assertThat(registry.registered()).hasSize(1);
        assertThat(loop.state()).isEqualTo(State.REGISTERED);
        assertThat(registry.requestKinds()).filteredOn(REGISTER::equals).hasSize(2);
        assertThat(registry.requestKinds()).endsWith(RENEW, REGISTER);
        int last = registry.requestTimes().size() - 1;
        assertThat(registry.requestTimes().get(last))
                .isEqualTo(registry.requestTimes().get(last - 1));
    }

    @Test
    void selfCheckDetectsLostEntry() {
        register(orders());
        time.advance(ofSeconds(5));
        registry.loseDataSilently();

        time.advance(ofSeconds(110));

        assertThat(registry.requestKinds()).filteredOn(kind -> kind == REGISTER).hasSize(2);
        assertThat(registry.requestKinds().lastIndexOf(REGISTER))
                .as("after the tenth heartbeat")
                .isEqualTo(11);
    }

    /**
     * Fault: After a network partition, a client mistakes the entry of an old session for its current entry, which then
     * expires (dubbo#12646).
     */
    @Test
    void olderEntryIsReplaced() {
        registry.putEntry(orders().toBuilder().generation(1).host("10.9.9.9").build());

        LeaseLoop loop = register(orders());
        time.runDue();

        assertThat(registry.registered()).singleElement().isEqualTo(loop.instance());
    }

    @Test
    void newerGenerationSupersedes() {
        LeaseLoop loop = register(orders());
        time.advance(ofSeconds(1));
        ServiceInstance newerInstance =
                orders().toBuilder().generation(Long.MAX_VALUE).build();
        registry.putEntry(newerInstance);
        time.advance(ofSeconds(11));

        assertThat(loop.state()).isEqualTo(State.SUPERSEDED);
        assertThatThrownBy(() -> loop.awaitUp(ofSeconds(1)))
                .isInstanceOfSatisfying(
                        RegistryException.class, e -> assertThat(e.kind()).isEqualTo(Kind.CONFLICT));
        loop.closeAsync();
        int requestCount = registry.requests().size();
        time.advance(ofSeconds(15));
        assertThat(registry.requests()).hasSize(requestCount);
        assertThat(registry.registered()).containsExactly(newerInstance);
    }

    @Test
    void olderGenerationCannotRemoveNewer() {
        LeaseLoop loop = register(orders());
        time.advance(ofSeconds(1));
        ServiceInstance newerInstance =
                orders().toBuilder().generation(Long.MAX_VALUE).build();
        registry.putEntry(newerInstance);

        loop.closeAsync();
        time.advance(ofSeconds(6));

        assertThat(loop.state()).isEqualTo(State.CLOSED);
        assertThat(registry.registered()).containsExactly(newerInstance);
    }

    @Test
    void unexpectedExceptionDoesNotStopTheHeartbeats() {
        LeaseLoop loop = register(orders());
        time.advance(ofSeconds(5));
        registry.beforeRequest(request -> {
            throw new IllegalStateException("a bug");
        });
        time.advance(ofSeconds(10));
        assertThat(loop.lastError())
                .extracting(Throwable::getMessage)
                .asString()
                .contains("a bug");

        registry.heal();
        time.advance(ofSeconds(11));

        assertThat(loop.state()).isEqualTo(State.REGISTERED);
        assertThat(registry.requestKinds()).endsWith(RENEW);
    }

    /** Fault: After heartbeats time out, the client backs off for so long that the lease expires. */
    @Test
    void retriesAtLeastEveryThirdOfTtl() {
        registry.failWith(Kind.TIMEOUT);
        register(orders());

        time.advance(Duration.ofHours(1));

        assertThat(RegistrationLoopTest.gaps(registry.requestTimes()))
                .hasSizeGreaterThan(500)
                .allSatisfy(gap -> assertThat(gap).isLessThanOrEqualTo(ofSeconds(10)));
    }

    @Test
    void keepsLeaseDuringShortOutage() {
        register(orders());
        for (int outage = 0; outage < 50; outage++) {
            time.advance(ofSeconds(20));
            registry.failWith(Kind.UNAVAILABLE);
            time.advance(ofSeconds(9));
            registry.heal();
            time.advance(ofSeconds(10));
            assertThat(registry.registered()).as("after outage %d", outage).hasSize(1);
        }
        assertThat(registry.requestKinds()).containsOnlyOnce(REGISTER);
    }

    @Test
    void longPauseIsFollowedByARegistration() {
        LeaseLoop loop = register(orders());
        time.advance(ofSeconds(12));

        time.leap(ofSeconds(31));

        assertThat(registry.requestKinds()).endsWith(REGISTER);
        assertThat(registry.requestTimes()).filteredOn(ofSeconds(43)::equals).hasSize(1);
        assertThat(loop.state()).isEqualTo(State.REGISTERED);
    }

    @Test
    void leaseCountsFromWhenItsRenewalWasSent() {
        LeaseLoop loop = register(orders());
        time.advance(ofSeconds(1));
        registry.beforeRequest(request -> {
            time.advance(ofSeconds(25));
            registry.failWith(Kind.UNAVAILABLE);
        });

        setStatus(loop, InstanceStatus.DOWN);
        time.advance(ofSeconds(4));
        assertThat(loop.state()).isEqualTo(State.REGISTERED);

        time.advance(ofSeconds(2));
        assertThat(loop.state()).isEqualTo(State.LOST);
    }

    @Test
    void wallClockDoesNotAffectHeartbeats() {
        register(orders());
        time.advance(ofSeconds(5));
        time.stepWallClock(Duration.ofDays(-400));
        time.advance(ofSeconds(30));
        time.stepWallClock(Duration.ofDays(800));
        time.advance(ofSeconds(30));

        assertThat(registry.requestKinds()).containsOnlyOnce(REGISTER);
        assertThat(RegistrationLoopTest.gaps(registry.requestTimes()))
                .allSatisfy(gap -> assertThat(gap).isBetween(ofSeconds(9), ofSeconds(11)));
    }

    @Test
    void clockSetBackBeforeRestartDoesNotLockOut() {
        registry.putEntry(orders().toBuilder().generation(Long.MAX_VALUE).build());
        LeaseLoop loop = register(orders());
        time.advance(ofSeconds(29));
        assertThat(loop.state()).isEqualTo(State.REGISTERING);
        assertThat(loop.lastError()).extracting(RegistryException::kind).isEqualTo(Kind.CONFLICT);

        time.advance(ofSeconds(12));

        assertThat(loop.state()).isEqualTo(State.REGISTERED);
    }

    @Test
    void generationRisesThoughTheClockFalls() {
        LeaseLoop first = register(orders());
        time.advance(ofSeconds(1));
        first.closeAsync();
        time.stepWallClock(Duration.ofDays(-1));

        LeaseLoop second = register(orders().toBuilder().port(9090).build());
        time.advance(ofSeconds(10));

        assertThat(second.instance().generation())
                .isGreaterThan(first.instance().generation());
        assertThat(first.state()).isEqualTo(State.CLOSED);
        assertThat(registry.registered()).containsExactly(second.instance());
    }

    /** Fault: Two instances on the same host overwrite each other's entries (nacos#5863). */
    @Test
    void instancesOfOneHostAreIndependent() {
        LeaseLoop first = register(
                ServiceInstance.named("orders").host("10.0.0.1").port(8080).build());
        LeaseLoop second = register(
                ServiceInstance.named("orders").host("10.0.0.1").port(8081).build());
        time.advance(ofSeconds(1));
        assertThat(registry.registered()).hasSize(2);

        first.closeAsync();
        time.advance(ofSeconds(2));

        assertThat(registry.registered()).containsExactly(second.instance());
    }

    /** Fault: An application cannot start while the registry is down (spring-cloud-consul#175). */
    @ParameterizedTest(name = "a registry that is {0} at start for an hour is joined when it is back")
    @EnumSource(
            value = Kind.class,
            names = {"UNAVAILABLE", "TIMEOUT", "UNAUTHORIZED", "INVALID"})
    void registersLaterIfRegistryIsDownAtStartup(Kind kind) {
        registry.failWith(kind);
        LeaseLoop loop = register(orders());
        time.advance(Duration.ofHours(1));
        assertThat(loop.state()).isEqualTo(State.REGISTERING);

        registry.heal();
        time.advance(ofSeconds(10));

        assertThat(loop.state()).isEqualTo(State.REGISTERED);
        assertThat(loop.lastError()).isNull();
    }

    @Test
    void reportsLeaseAsLostIfItExpiresDuringOutage() {
        LeaseLoop loop = register(orders());
        time.advance(ofSeconds(1));
        registry.failWith(Kind.UNAVAILABLE);
        time.advance(ofSeconds(20));
        assertThat(loop.state()).isEqualTo(State.REGISTERED);
        assertThat(loop.lastError()).isNotNull();

        time.advance(ofSeconds(20));
        assertThat(loop.state()).isEqualTo(State.LOST);
    }

    @Test
    void watchdogWakesALoopWithoutATimer() {
        LeaseLoop loop = register(orders());
        time.advance(ofSeconds(1));
        ioExecutor = task -> {
            throw new IllegalStateException("this task is lost");
        };
        time.advance(ofSeconds(14));
        ioExecutor = Runnable::run;

        time.advance(ofSeconds(14));

        assertThat(overdueEvents).hasSize(1);
        assertThat(registry.requestKinds()).startsWith(REGISTER, RENEW).doesNotHaveDuplicates();
        assertThat(loop.state()).isEqualTo(State.REGISTERED);
    }

    /** Fault: Heartbeats stop unnoticed because a timer throws an exception or no thread is available (nacos#7461). */
    @Test
    void errorOfTheThreadPoolIsSurvived() {
        LeaseLoop loop = register(orders());
        time.advance(ofSeconds(1));
        ioExecutor = task -> {
            throw new OutOfMemoryError("unable to create native thread");
        };
        time.advance(ofSeconds(15));
        ioExecutor = Runnable::run;

        time.advance(ofSeconds(14));

        assertThat(registry.requestKinds()).startsWith(REGISTER, RENEW);
        assertThat(loop.state()).isEqualTo(State.REGISTERED);
    }

    @Test
    void timersSurviveInternalException() {
        LeaseLoop loop = register(orders());
        time.advance(ofSeconds(1));
        AtomicInteger failures = new AtomicInteger();
        onClockRead = () -> {
            failures.incrementAndGet();
            throw new IllegalStateException("a bug");
        };
        time.advance(ofSeconds(15));
        onClockRead = () -> {};

        time.advance(ofSeconds(14));

        assertThat(failures).hasValueGreaterThan(1);
        assertThat(registry.requestKinds()).startsWith(REGISTER, RENEW);
        assertThat(loop.state()).isEqualTo(State.REGISTERED);
    }

    @Test
    void listenerThatThrowsAffectsNothing() {
        onEvent = () -> {
            throw new IllegalStateException("a listener's bug");
        };
        LeaseLoop loop = register(orders());
        time.advance(ofSeconds(11));
        loop.closeAsync();
        time.advance(ofSeconds(2));

        assertThat(events).containsExactly("REGISTERING → REGISTERED", "REGISTERED → DRAINING", "DRAINING → CLOSED");
        assertThat(registry.registered()).isEmpty();
    }

    @Test
    void renewsAgainAfterHeapWasFull() {
        register(orders());
        time.advance(ofSeconds(1));
        onClockRead = () -> {
            throw new FullHeapError();
        };
        time.advance(ofSeconds(15));
        onClockRead = () -> {};

        time.advance(ofSeconds(14));

        assertThat(registry.requestKinds()).startsWith(REGISTER, RENEW);
    }

    @Test
    void appliesHealthChangeThatAnErrorInterrupted() {
        LeaseLoop loop = register(orders());
        health = Health.of(InstanceStatus.DOWN, "db");
        onClockRead = () -> {
            throw new OutOfMemoryError("Java heap space");
        };
        registrar.onHealthChanged();
        onClockRead = () -> {};

        time.advance(ofSeconds(5));

        assertThat(loop.instance().status()).isEqualTo(InstanceStatus.DOWN);
    }
}
