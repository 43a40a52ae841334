package io.rollcall;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rollcall.mock.MockRegistry;
import io.rollcall.model.ServiceInstance;
import io.rollcall.registration.Registration;
import io.rollcall.registry.RegistryException.Kind;
import io.rollcall.testing.HttpInstance;
import io.rollcall.testing.LongTimeouts;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests which denials of a registry keep a new process unready. */
class LockOutTest {
    private static final ServiceInstance ORDERS =
            ServiceInstance.named("orders").host("127.0.0.1").port(8080).build();

    private final AtomicInteger readStatus = new AtomicInteger(401);
    private final AtomicInteger writeStatus = new AtomicInteger(401);

    @AutoClose
    private final MockRegistry registry = MockRegistry.builder().token("right").start();

    @AutoClose
    private final HttpInstance stub = HttpInstance.start("registry", "stub", exchange -> {
        boolean isRead = exchange.getRequestMethod().equals("GET");
        HttpInstance.sendResponse(exchange, (isRead ? readStatus : writeStatus).get(), "{}");
    });

    private RollcallBuilder builderForStub() {
        return LongTimeouts.builder(
                        URI.create("http://" + stub.instance().build().authority()))
                .drainDelay(Duration.ZERO);
    }

    private RollcallBuilder builderForRegistry() {
        return LongTimeouts.builder(registry.uri()).drainDelay(Duration.ZERO);
    }

    private static void registerAndAwait(Rollcall rollcall, Kind kind) {
        Registration registration = rollcall.register(ORDERS);
        await().until(registration::lastError, error -> error != null && error.kind() == kind);
    }

    private static void assertLockedOut(Rollcall rollcall) {
        for (int probe = 0; probe < 5; probe++) {
            assertThat(rollcall.holdBackProbe(false)).isTrue();
        }
    }

    private static void awaitReady(Rollcall rollcall) {
        await().until(() -> !rollcall.holdBackProbe(false));
    }

    @Test
    void lastsFromFirstProbeUntilTokenIsCorrected() {
        AtomicReference<String> token = new AtomicReference<>("wrong");
        try (Rollcall rollcall = builderForRegistry().registryToken(token::get).build()) {
            rollcall.register(ORDERS);
            assertLockedOut(rollcall);

            token.set("right");
            awaitReady(rollcall);
        }
    }

    @Test
    void sparesProcessThatStartedDuringOutage() {
        writeStatus.set(503);
        try (Rollcall rollcall = builderForStub().build()) {
            Registration registration = rollcall.register(ORDERS);
            awaitReady(rollcall);

            writeStatus.set(401);
            await().until(registration::lastError, error -> error != null && error.kind() == Kind.UNAUTHORIZED);
            assertThat(rollcall.holdBackProbe(false)).isFalse();
        }
    }

    @Test
    void sparesProcessWhoseReadsAreNotDenied() {
        readStatus.set(503);
        try (Rollcall rollcall = builderForStub().build()) {
            registerAndAwait(rollcall, Kind.UNAUTHORIZED);
            awaitReady(rollcall);
        }
    }

    @Test
    void sparesProcessThatDoesNotRegister() {
        try (Rollcall rollcall = builderForStub().prefetch("users").build()) {
            assertThat(rollcall.holdBackProbe(false)).isFalse();
        }
    }

    @Test
    void sparesProcessWhoseTokenFileHasNotArrived(@TempDir Path folder) {
        try (Rollcall rollcall =
                builderForRegistry().registryTokenFile(folder.resolve("token")).build()) {
            registerAndAwait(rollcall, Kind.UNAUTHORIZED);
            assertThat(rollcall.holdBackProbe(false)).isFalse();
        }
    }

    @Test
    void endsOnlyIfSomeRegistryGrantsAccess() {
        String second = "http://app:%s@127.0.0.1:" + registry.port();
        try (Rollcall denied = builderForStub()
                        .alsoRegisterIn(second.formatted("wrong"))
                        .build();
                Rollcall listed = builderForStub()
                        .alsoRegisterIn(second.formatted("right"))
                        .build();
                Rollcall reading = builderForStub()
                        .alsoDiscoverFrom(second.formatted("right"))
                        .build()) {
            denied.register(ORDERS);
            listed.register(ORDERS);
            reading.register(ORDERS);

            assertLockedOut(denied);
            awaitReady(listed);
            awaitReady(reading);
        }
    }
}
