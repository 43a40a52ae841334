package io.rollcall.internal.lease;

import static io.rollcall.testing.ScriptedRegistry.RequestKind.DEREGISTER;
import static io.rollcall.testing.ScriptedRegistry.RequestKind.REGISTER;
import static io.rollcall.testing.ScriptedRegistry.RequestKind.RENEW;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rollcall.model.InstanceStatus;
import io.rollcall.model.ServiceInstance;
import io.rollcall.registration.Registration.State;
import io.rollcall.registry.RegistryException;
import io.rollcall.registry.RegistryException.Kind;
import io.rollcall.testing.ScriptedRegistry.RequestKind;
import java.io.IOException;
import java.net.ConnectException;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the faults that concern closing a registration. */
class ClosingFaultsTest extends RegistrarFixture {

    /** Fault: A delayed status update restores an instance after it has deregistered (eureka#973). */
    @Test
    void removalWaitsForRequestInFlight() {
        LeaseLoop loop = register(orders());
        time.advance(ofSeconds(1));
        registry.beforeRequest(request -> {
            if (request.kind() == RENEW) {
                loop.closeAsync();
                time.advance(ofSeconds(3));
                assertThat(registry.requestKinds()).doesNotContain(DEREGISTER);
            }
        });

        setStatus(loop, InstanceStatus.DOWN);
        time.runDue();
        time.advance(ofSeconds(1));

        assertThat(registry.requestKinds()).endsWith(DEREGISTER).containsOnlyOnce(DEREGISTER);
        assertThat(registry.registered()).isEmpty();
    }

    @Test
    void removesInstanceAfterRegistrationInFlight() {
        registry.beforeRequest(request -> registrar.closeAsync());

        LeaseLoop loop = register(orders());
        time.advance(ofSeconds(2));

        assertThat(registry.requestKinds()).startsWith(REGISTER).endsWith(DEREGISTER);
        assertThat(registry.registered()).isEmpty();
        assertThat(loop.state()).isEqualTo(State.CLOSED);
    }

    @Test
    void drainsInstanceAfterRegistrationInFlight() {
        registry.afterRequest(request -> {
            if (request.kind() == REGISTER) {
                registrar.closeAsync();
            }
        });

        register(orders());
        time.advance(ofSeconds(2));

        assertThat(registry.requestKinds()).containsExactly(REGISTER, RENEW, DEREGISTER);
        assertThat(registry.requestTimes()).last().isEqualTo(ofSeconds(1));
    }

    @Test
    void skipsRemovalIfNoEndpointAcceptedConnection() {
        registry.beforeRequest(request -> {
            RegistryException failure = unreachable(new ConnectException("Connection refused"));
            failure.addSuppressed(unreachable(new UnknownHostException("registry-2")));
            throw failure;
        });
        LeaseLoop loop = register(orders());
        time.advance(ofSeconds(10));

        loop.closeAsync();

        assertThat(loop.state()).isEqualTo(State.CLOSED);
        assertThat(registry.requestKinds()).containsOnly(REGISTER);
    }

    @Test
    void refusedConnectionCompletesPendingClose() {
        registry.beforeRequest(request -> {
            registrar.closeAsync();
            throw unreachable(new ConnectException("Connection refused"));
        });

        LeaseLoop loop = register(orders());
        time.runDue();

        assertThat(loop.state()).isEqualTo(State.CLOSED);
        assertThat(registry.requestKinds()).containsExactly(REGISTER);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void removesInstanceIfAnyEndpointMayHaveReceivedIt(boolean otherEndpointRejects) {
        registry.beforeRequest(request -> {
            if (request.kind() == REGISTER) {
                RegistryException failure = otherEndpointRejects
                        ? new RegistryException(Kind.UNAUTHORIZED, "status 401")
                        : unreachable(new ConnectException("Connection refused"));
                failure.addSuppressed(unreachable(new SocketTimeoutException("Read timed out")));
                throw failure;
            }
        });
        LeaseLoop loop = register(orders());
        time.advance(ofSeconds(10));

        loop.closeAsync();
        time.advance(ofSeconds(2));

        assertThat(registry.requestKinds()).endsWith(DEREGISTER);
    }

    private static RegistryException unreachable(IOException cause) {
        return new RegistryException(Kind.UNAVAILABLE, "unreachable", cause);
    }

    @ParameterizedTest(name = "the response to a request that was under way does not delay the removal, failed: {0}")
    @ValueSource(booleans = {false, true})
    void pendingResponseDoesNotDelayRemoval(boolean fails) {
        LeaseLoop loop = register(orders());
        time.advance(ofSeconds(1));
        registry.beforeRequest(request -> {
            if (request.kind() == RENEW) {
                time.advance(ofSeconds(3));
                failIf(fails, Kind.UNAVAILABLE);
            }
        });

        loop.closeAsync();
        time.runDue();

        assertThat(registry.requestKinds()).endsWith(RENEW, DEREGISTER);
        assertThat(registry.requestTimes()).last().isEqualTo(ofSeconds(4));
    }

    /**
     * Fault: A status update that follows the deregistration leaves the instance listed as DOWN permanently
     * (spring-cloud-netflix#1543).
     */
    @Test
    void nothingIsSentAfterTheRemoval() {
        LeaseLoop loop = register(orders());
        time.advance(ofSeconds(1));
        loop.closeAsync();
        assertThatThrownBy(() -> setStatus(loop, InstanceStatus.UP)).isInstanceOf(IllegalStateException.class);
        time.advance(ofSeconds(2));

        assertThatThrownBy(() -> setStatus(loop, InstanceStatus.UP))
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("CLOSED");
        loop.wake();
        loop.checkOverdue();
        time.advance(ofMinutes(10));

        assertThat(registry.requestKinds()).endsWith(DEREGISTER).containsOnlyOnce(DEREGISTER);
    }

    /** Fault: A duplicate heartbeat task or a late response keeps a deregistered instance alive (nacos#1733). */
    @Test
    void ignoresLateNotFoundAfterClose() {
        LeaseLoop loop = register(orders());
        time.advance(ofSeconds(1));
        registry.beforeRequest(request -> {
            if (request.kind() == RENEW) {
                loop.closeAsync();
                time.advance(ofMillis(1_500));
                throw new RegistryException(Kind.NOT_FOUND, "late");
            }
        });

        setStatus(loop, InstanceStatus.DOWN);
        time.advance(ofMinutes(5));

        assertThat(registry.requestKinds()).containsExactly(REGISTER, RENEW, DEREGISTER);
    }

    @ParameterizedTest(name = "the response to a removal that was given up changes nothing, failed: {0}")
    @ValueSource(booleans = {false, true})
    void ignoresResponseAfterClose(boolean fails) {
        LeaseLoop loop = register(orders());
        time.advance(ofSeconds(1));
        registry.beforeRequest(request -> {
            if (request.kind() == DEREGISTER) {
                time.advance(ofSeconds(10));
                failIf(fails, Kind.CONFLICT);
            }
        });

        loop.closeAsync();
        time.advance(ofMinutes(1));

        assertThat(loop.state()).isEqualTo(State.ABANDONED);
        assertThat(events).last().isEqualTo("DRAINING → ABANDONED");
    }

    /** Fault: After reconnecting, a client registers instances that the application had deregistered (curator#685). */
    @Test
    void doesNotRegisterRemovedInstanceAfterReconnect() {
        LeaseLoop loop = register(orders());
        time.advance(ofSeconds(1));
        registry.failWith(Kind.UNAVAILABLE);
        time.advance(ofSeconds(20));
        loop.closeAsync();
        time.advance(ofSeconds(3));
        registry.heal();
        registry.loseData();
        time.advance(ofMinutes(5));

        assertThat(loop.state()).isEqualTo(State.CLOSED);
        assertThat(registry.registered()).isEmpty();
    }

    @Test
    void doesNotRegisterAgainAfterPauseWhileDraining() {
        RegistrarFixture longDrain = fixtureWith(new RegistrationConfig(null, ofMinutes(2), ofSeconds(5), false));
        LeaseLoop loop = longDrain.register(orders());
        longDrain.time.advance(ofSeconds(1));
        loop.closeAsync();
        longDrain.time.advance(ofSeconds(15));

        longDrain.time.leap(ofSeconds(40));
        longDrain.time.advance(ofMinutes(5));

        assertThat(longDrain.registry.requestKinds()).containsOnlyOnce(REGISTER).endsWith(DEREGISTER);
        assertThat(loop.state()).isEqualTo(State.CLOSED);
    }

    /**
     * Fault: A failed deregistration cannot be retried, because the client has already discarded the instance
     * (curator#1134).
     */
    @Test
    void failedRemovalIsRetried() {
        LeaseLoop loop = register(orders());
        time.advance(ofSeconds(1));
        registry.failWith(Kind.TIMEOUT);
        loop.closeAsync();
        time.advance(ofSeconds(3));
        assertThat(loop.state()).isEqualTo(State.DRAINING);
        assertThat(registrar.registrations())
                .singleElement()
                .satisfies(registration -> assertThat(registration).isSameAs(loop));

        registry.heal();
        time.advance(ofSeconds(2));

        assertThat(loop.state()).isEqualTo(State.CLOSED);
        assertThat(registry.registered()).isEmpty();
        assertThat(registrar.registrations()).isEmpty();
    }

    @Test
    void closeEndsAtTheDeadlineAndReportsTheFailure() {
        LeaseLoop loop = register(orders());
        time.advance(ofSeconds(1));
        registry.failWith(Kind.UNAVAILABLE);

        loop.closeAsync();
        time.advance(ofSeconds(6));

        assertThat(loop.state()).isEqualTo(State.ABANDONED);
        assertThat(loop.lastError()).extracting(RegistryException::kind).isEqualTo(Kind.UNAVAILABLE);
    }

    @Test
    void interruptedCloseIsFinishedInTheBackground() {
        LeaseLoop loop = register(orders());
        time.advance(ofSeconds(1));

        Thread.currentThread().interrupt();
        loop.close();
        assertThat(Thread.interrupted()).isTrue();
        assertThat(loop.state()).isEqualTo(State.DRAINING);
        time.advance(ofSeconds(1));

        assertThat(registry.requestKinds()).containsExactly(REGISTER, RENEW, DEREGISTER);
        assertThat(loop.state()).isEqualTo(State.CLOSED);
    }

    /** Fault: An application stops its server while callers are still sending requests (spring-cloud-gateway#2923). */
    @Test
    void drainsWaitsAndDeregistersBeforeClosingTransport() {
        LeaseLoop loop = register(orders());
        time.advance(ofSeconds(1));

        registrar.closeAsync().thenRun(registry::close);
        time.advance(ofMillis(900));
        assertThat(registry.requestKinds()).containsExactly(REGISTER, RENEW);
        assertThat(registry.isClosed()).isFalse();
        time.advance(ofMillis(100));

        assertThat(registry.requestKinds()).containsExactly(REGISTER, RENEW, DEREGISTER);
        assertThat(loop.state()).isEqualTo(State.CLOSED);
        assertThat(registry.isClosed()).isTrue();
    }

    @Test
    void drainingKeepsItsLease() {
        RegistrarFixture longDrain = fixtureWith(new RegistrationConfig(null, ofMinutes(2), ofSeconds(5), false));
        LeaseLoop loop = longDrain.register(orders());
        longDrain.time.advance(ofSeconds(1));

        loop.closeAsync();
        longDrain.time.advance(ofSeconds(119));

        assertThat(longDrain.registry.registered())
                .singleElement()
                .extracting(ServiceInstance::status)
                .isEqualTo(InstanceStatus.DRAINING);
    }

    @Test
    void removalIsSentThoughTheRegistrationGotNoResponse() {
        registry.afterRequest(request -> {
            if (request.kind() == RequestKind.REGISTER) {
                throw new RegistryException(Kind.TIMEOUT, "the response was lost");
            }
        });
        LeaseLoop loop = register(orders());
        time.runDue();
        assertThat(registry.registered()).hasSize(1);

        loop.closeAsync();
        time.advance(ofSeconds(1));

        assertThat(registry.registered()).isEmpty();
        assertThat(loop.state()).isEqualTo(State.CLOSED);
    }

    private static void failIf(boolean fails, Kind kind) {
        if (fails) {
            throw new RegistryException(kind, "scripted");
        }
    }
}
