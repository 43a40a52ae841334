package io.rollcall.internal.lease;

import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.model.InstanceStatus;
import io.rollcall.model.ServiceInstance;
import io.rollcall.registry.RegistryException.Kind;
import io.rollcall.testing.process.StandardError;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/** Tests the warnings that explain why an instance gets no calls. */
@Isolated("reads standard error")
class RegistrationLogTest extends RegistrarFixture {
    @AutoClose
    private final StandardError log = StandardError.capture();

    @Test
    void warnsIfNewerProcessHoldsSharedId() {
        registry.putEntry(orders().toBuilder().generation(Long.MAX_VALUE).build());

        registrar.register(registrar.fillDefaults(orders()).withSharedId(true), () -> health);
        time.advance(ofSeconds(25));

        assertThat(logLines()).singleElement().asString().contains("not listed until the newer process leaves");
    }

    @Test
    void reportsConflictOfExplicitIdAsFailure() {
        registry.failWith(Kind.CONFLICT);

        register(orders());
        time.advance(ofSeconds(25));

        assertThat(logLines()).singleElement().asString().contains("Retrying", "scripted CONFLICT");
    }

    @Test
    void doesNotCallRejectedFirstRegistrationAnUpdate() {
        registry.failWith(Kind.INVALID);

        register(orders());
        time.advance(ofSeconds(25));

        assertThat(logLines()).singleElement().asString().contains("Retrying", "scripted INVALID");
    }

    @Test
    void warnsOfOperatorsOverride() {
        registry.setOperatorStatus(InstanceStatus.DOWN);

        register(orders());
        time.advance(ofSeconds(25));

        assertThat(logLines()).singleElement().asString().contains(RegistrationLog.DISABLED_BY_OPERATOR);
    }

    @Test
    void reportsRequestThatHangs() {
        register(orders());
        ioExecutor = task -> {};

        time.advance(ofSeconds(200));

        assertThat(logLines()).singleElement().asString().contains("overdue");
        assertThat(overdueEvents).hasSize(1);
        assertThat(events).endsWith("REGISTERED → LOST");
    }

    @Test
    void warnsIfNoThreadIsAvailable() {
        ioExecutor = task -> {
            throw new OutOfMemoryError("unable to create native thread");
        };

        register(orders());

        assertThat(log.text()).contains("no thread is available", "unable to create native thread");
    }

    @Test
    void logsUnexpectedExceptionOfLoop() {
        ownAddress = () -> {
            throw new IllegalStateException("host: none was found");
        };
        register(ServiceInstance.named("orders").port(8080).build());

        ownAddress = () -> {
            throw new IllegalArgumentException("a bug");
        };
        time.advance(ofSeconds(25));

        assertThat(log.text()).contains("lease renewal failed", "a bug");
    }

    private List<String> logLines() {
        return log.text().lines().filter(line -> line.contains("orders/o-1")).toList();
    }
}
