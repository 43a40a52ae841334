package io.rollcall.internal.registry.http;

import static org.junit.jupiter.api.Assumptions.abort;

import io.rollcall.mock.MockRegistry;
import io.rollcall.testing.RegistryFaultsContract;
import io.rollcall.testing.process.RegistryServer;
import java.net.URI;
import java.time.Duration;

/** Runs the common registry fault tests against Rollcall's own protocol. */
class MockRegistryFaultsContractTest extends RegistryFaultsContract {

    @Override
    protected RegistryServer launch() {
        return new Server(MockRegistry.builder()
                .ttl(Duration.ofMillis(1_500))
                .heartbeat(Duration.ofMillis(500))
                .sweepInterval(Duration.ofMillis(100))
                .start());
    }

    private record Server(MockRegistry registry) implements RegistryServer {
        @Override
        public URI uri() {
            return registry.uri();
        }

        @Override
        public void kill() {
            registry.stop();
        }

        @Override
        public void restart() {
            registry.restart();
        }

        @Override
        public void restartEmpty() {
            registry.restartEmpty();
        }

        @Override
        public boolean keepsData() {
            return true;
        }

        @Override
        public void addIllegalEntry(String service) {
            abort("this registry refuses illegal entries; UnusableEventsTest plays one that does not");
        }

        @Override
        public void close() {
            registry.close();
        }
    }
}
