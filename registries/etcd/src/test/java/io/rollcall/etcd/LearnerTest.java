package io.rollcall.etcd;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import io.rollcall.registry.BackendContext;
import io.rollcall.registry.RegistryBackend;
import io.rollcall.registry.RegistryException;
import io.rollcall.time.TimeSource;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests a learner behind a load balancer. It responds with 503 up to etcd 3.5, and with 400 since 3.6. */
class LearnerTest {
    @ParameterizedTest
    @CsvSource({"503, 14", "400, 9"})
    void nextRequestUsesAnotherConnection(int status, int code) throws IOException {
        byte[] error = "{\"code\":%d,\"message\":\"etcdserver: rpc not supported for learner\"}"
                .formatted(code)
                .getBytes(UTF_8);
        Set<InetSocketAddress> connections = ConcurrentHashMap.newKeySet();
        HttpServer learner = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        learner.createContext("/", exchange -> {
            try (exchange) {
                connections.add(exchange.getRemoteAddress());
                exchange.getRequestBody().readAllBytes();
                exchange.sendResponseHeaders(status, error.length);
                exchange.getResponseBody().write(error);
            }
        });
        learner.start();
        URI url = URI.create("etcd://127.0.0.1:" + learner.getAddress().getPort());

        try (RegistryBackend backend = new EtcdRegistryProvider()
                .create(url, BackendContext.of(TimeSource.system(), Duration.ofSeconds(60)))) {
            for (int i = 0; i < 2; i++) {
                assertThatThrownBy(backend::services)
                        .isInstanceOfSatisfying(
                                RegistryException.class,
                                e -> assertThat(e.kind()).isEqualTo(RegistryException.Kind.UNAVAILABLE));
            }
        } finally {
            learner.stop(0);
        }

        assertThat(connections).hasSize(2);
    }
}
