package io.rollcall.testing;

import static io.rollcall.testing.process.TestTimeouts.AWAIT_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpServer;
import io.rollcall.Rollcall;
import io.rollcall.model.ServiceInstance;
import io.rollcall.registration.Registration;
import io.rollcall.registry.RegistryException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import okhttp3.Request;
import okhttp3.Response;
import org.junit.jupiter.api.Test;

/**
 * Checks that {@code httpClient()} reaches a service of any spelling, although OkHttp converts a URL's host to lower
 * case. The contract test of every backend that supports registration implements this interface. The test cannot be
 * part of {@code RegistryBackendContract}, whose module does not depend on the SDK.
 */
public interface CallByNameContract {

    /** Returns the URL of the registry for one more client. */
    URI registryUrl();

    @Test
    default void httpClientReachesServicesOfAnySpelling() throws IOException {
        List<String> services = List.of("OrderService", "USER-SERVICE", "Stock_Api", "3ds-gateway");
        HttpServer server = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
        server.createContext("/", exchange -> {
            exchange.sendResponseHeaders(204, -1);
            exchange.close();
        });
        server.start();
        try (Rollcall owner = connect(registryUrl());
                Rollcall caller = connect(registryUrl())) {
            List<Registration> registrations = services.stream()
                    .map(service -> owner.register(ServiceInstance.named(service)
                            .host("127.0.0.1")
                            .port(server.getAddress().getPort())
                            .build()))
                    .toList();
            registrations.forEach(registration -> registration.awaitUp(AWAIT_TIMEOUT));
            // The caller lists the names only every 5 s, and must not learn a spelling from a lookup.
            await().ignoreException(RegistryException.class)
                    .until(() -> caller.services().size() >= services.size());

            for (String service : services) {
                await().ignoreExceptionsInstanceOf(IOException.class)
                        .untilAsserted(() -> assertThat(call(caller, service)).isEqualTo(204));
            }
        } finally {
            server.stop(0);
        }
    }

    private static Rollcall connect(URI url) {
        return Rollcall.builder()
                .registry(url.toString())
                .registryTimeout(AWAIT_TIMEOUT)
                .drainDelay(Duration.ZERO)
                .build();
    }

    private static int call(Rollcall caller, String service) throws IOException {
        Request request = new Request.Builder().url("http://" + service + "/").build();
        try (Response response = caller.httpClient().newCall(request).execute()) {
            return response.code();
        }
    }
}
