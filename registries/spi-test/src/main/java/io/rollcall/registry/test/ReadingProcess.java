package io.rollcall.registry.test;

import io.rollcall.registry.BackendContext;
import io.rollcall.registry.RegistryBackend;
import io.rollcall.registry.RegistryBackendProvider;
import io.rollcall.registry.RegistryException;
import io.rollcall.time.TimeSource;
import java.net.URI;
import java.time.Duration;
import java.util.ServiceLoader;

/** A child process that fetches the service {@code orders} from a registry and prints the result. */
final class ReadingProcess {
    private ReadingProcess() {}

    /** Creates the backend for {@code registry}. */
    static RegistryBackend connect(URI registry, Duration requestTimeout) {
        RegistryBackendProvider provider = ServiceLoader.load(RegistryBackendProvider.class).stream()
                .map(ServiceLoader.Provider::get)
                .filter(candidate -> candidate.schemes().contains(registry.getScheme()))
                .findAny()
                .orElseThrow();
        return provider.create(registry, BackendContext.of(TimeSource.system(), requestTimeout));
    }

    /**
     * Runs the fetches.
     *
     * @param args the registry URL and the number of fetches
     */
    public static void main(String[] args) {
        try (RegistryBackend backend = connect(URI.create(args[0]), Duration.ofSeconds(60))) {
            for (int i = 0; i < Integer.parseInt(args[1]); i++) {
                fetch(backend);
            }
        }
    }

    private static void fetch(RegistryBackend backend) {
        try {
            System.out.println("read "
                    + backend.fetch("orders", null).orElseThrow().instances().size());
        } catch (RegistryException e) {
            System.out.println("failed " + e.getMessage());
        }
    }
}
