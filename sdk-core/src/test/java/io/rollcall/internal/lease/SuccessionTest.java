package io.rollcall.internal.lease;

import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.model.ServiceInstance;
import io.rollcall.registration.Registration.State;
import io.rollcall.registry.RegistryException;
import io.rollcall.registry.RegistryException.Kind;
import io.rollcall.testing.ScriptedRegistry.RequestKind;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** Tests registering an id that a process with a higher generation already holds. */
class SuccessionTest extends RegistrarFixture {

    /** Fault: A change of the system clock expires leases, or lets an old process replace a new one (eureka#802). */
    @Test
    void registersImmediatelyIfPredecessorClockWasAhead() {
        ServiceInstance predecessor = addEntryOfKilledProcess(Duration.ofHours(1));
        time.advance(ofSeconds(20));

        LeaseLoop loop = register(orders().toBuilder().port(9090).build());
        time.runDue();

        assertThat(loop.state()).isEqualTo(State.REGISTERED);
        assertThat(loop.lastError()).isNull();
        assertThat(loop.whenFirstResult()).isCompleted();
        assertThat(loop.instance().generation()).isGreaterThan(predecessor.generation());
        assertThat(registry.registered()).containsExactly(loop.instance());
    }

    @Test
    void olderProcessDoesNotTakeOver() {
        registry.failWith(Kind.UNAVAILABLE);
        LeaseLoop olderLoop = register(orders());
        time.advance(ofSeconds(10));
        ServiceInstance newerEntry = addEntryOfKilledProcess(Duration.ofHours(1));
        registry.heal();

        time.advance(ofSeconds(29));

        assertThat(olderLoop.state()).isEqualTo(State.REGISTERING);
        assertThat(registry.registered()).containsExactly(newerEntry);
    }

    @Test
    void suspendedProcessDoesNotTakeOver() {
        registry.failWith(Kind.UNAVAILABLE);
        LeaseLoop suspendedLoop = register(orders());
        time.advance(ofSeconds(1));
        registry.setLease(ofSeconds(300), ofSeconds(100));
        ServiceInstance newerEntry = addEntryOfKilledProcess(Duration.ofHours(2));
        registry.setEntryAge(newerEntry, Duration.ofMinutes(50));
        time.stepWallClock(Duration.ofHours(1));
        registry.heal();

        time.advance(ofSeconds(29));

        assertThat(suspendedLoop.state()).isEqualTo(State.REGISTERING);
        assertThat(registry.registered()).containsExactly(newerEntry);
    }

    @Test
    void replacedProcessDoesNotComeBack() {
        LeaseLoop replacedLoop = register(orders());
        time.advance(ofSeconds(1));
        ServiceInstance newerEntry = addEntryOfKilledProcess(Duration.ofHours(1));
        registry.setEntryAge(newerEntry, Duration.ofDays(1));

        time.advance(ofSeconds(11));

        assertThat(replacedLoop.state()).isEqualTo(State.SUPERSEDED);
        assertThat(registry.requestKinds()).containsExactly(RequestKind.REGISTER, RequestKind.RENEW);
        assertThat(registry.registered()).containsExactly(newerEntry);
    }

    @Test
    void waitsForLeaseOfHighestGeneration() {
        registry.putEntry(orders().toBuilder().generation(Long.MAX_VALUE).build());
        time.advance(ofSeconds(20));

        LeaseLoop loop = register(orders());
        time.runDue();
        assertThat(loop.lastError()).extracting(RegistryException::kind).isEqualTo(Kind.CONFLICT);
        time.advance(ofSeconds(21));

        assertThat(loop.state()).isEqualTo(State.REGISTERED);
    }

    @Test
    void ordersOnlyByUserDefinedGenerations() {
        registry.putEntry(orders().toBuilder().generation(7).build());
        time.advance(ofSeconds(20));

        LeaseLoop loop = register(orders().toBuilder().generation(6).build());
        time.advance(ofSeconds(9));

        assertThat(loop.state()).isEqualTo(State.REGISTERING);
        assertThat(loop.instance().generation()).isEqualTo(6);
    }

    @Test
    void backsOffIfRegistryAlwaysReportsHigherGeneration() {
        registry.beforeRequest(request -> {
            ServiceInstance newerEntry = request.instance().toBuilder()
                    .generation(request.instance().generation() + 1)
                    .build();
            registry.putEntry(newerEntry);
            registry.setEntryAge(newerEntry, Duration.ofDays(1));
        });
        register(orders());

        time.advance(ofSeconds(60));

        assertThat(registry.requestKinds()).containsOnly(RequestKind.REGISTER).hasSizeLessThan(60);
    }

    /** Returns the entry left by a killed process whose clock was ahead by the given duration. */
    private ServiceInstance addEntryOfKilledProcess(Duration clockSkew) {
        ServiceInstance predecessor = orders().toBuilder()
                .generation(Generations.next(time) + clockSkew.toMillis())
                .build();
        registry.putEntry(predecessor);
        return predecessor;
    }
}
