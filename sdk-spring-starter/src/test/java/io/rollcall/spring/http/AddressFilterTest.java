package io.rollcall.spring.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rollcall.Rollcall;
import io.rollcall.testing.HttpInstance;
import java.net.URI;
import java.time.Duration;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.http.client.InetAddressFilter;
import org.springframework.boot.http.client.autoconfigure.HttpClientAutoConfiguration;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.web.client.ResourceAccessException;
import org.springframework.web.client.RestClient;

/** Tests how the built-in RestClient applies Spring Boot's InetAddressFilter. */
class AddressFilterTest {
    private final HttpInstance server = HttpInstance.start("users", "u-1", exchange -> {
        String target = exchange.getRequestURI().getQuery();
        if (target != null) {
            exchange.getResponseHeaders().set("Location", target);
        }
        HttpInstance.sendResponse(exchange, target == null ? 200 : 302, "ok");
    });
    private final int port = server.instance().build().port();
    private final Rollcall rollcall = Rollcall.builder()
            .registry("static:users=127.0.0.1:%1$d;timed=127.0.0.1:%1$d".formatted(port))
            .service("timed", policy -> policy.attemptTimeout(Duration.ofMinutes(1)))
            .build();

    @AfterEach
    void stop() {
        rollcall.close();
        server.close();
    }

    @ParameterizedTest
    @CsvSource({"http://127.0.0.1:%d/, 0", "http://localhost:%d/, 0", "http://users/?http://127.0.0.1:%d/, 1"})
    void rejectsFilteredHost(String url, int requests) {
        run(
                InetAddressFilter.externalAddresses(),
                client -> assertThatThrownBy(() -> get(client, url.formatted(port)))
                        .isInstanceOf(ResourceAccessException.class)
                        .hasMessageContaining("InetAddressFilter"));

        assertThat(server.requests()).hasSize(requests);
    }

    @Test
    void doesNotFilterInstances() {
        run(
                InetAddressFilter.none(),
                client -> assertThat(get(client, "http://users/?http://timed/")).isEqualTo("ok"));

        assertThat(server.requests()).hasSize(2);
    }

    @Test
    void reusesConnectionToAllowedHost() {
        run(InetAddressFilter.of("127.0.0.1"), client -> {
            get(client, "http://localhost:" + port);
            get(client, "http://localhost:" + port);
        });

        assertThat(server.connectionCount()).isOne();
    }

    private void run(InetAddressFilter filter, Consumer<RestClient> test) {
        new ApplicationContextRunner()
                .withClassLoader(new FilteredClassLoader("org.springframework.cloud"))
                .withConfiguration(AutoConfigurations.of(
                        RollcallHttpClientsAutoConfiguration.OwnClients.class,
                        RollcallHttpClientsAutoConfiguration.BalancedRestClient.class,
                        HttpClientAutoConfiguration.class))
                .withBean(Rollcall.class, () -> rollcall)
                .withBean(InetAddressFilter.class, () -> filter)
                .run(context -> test.accept(context.getBean("rollcallRestClientBuilder", RestClient.Builder.class)
                        .build()));
    }

    private static String get(RestClient client, String url) {
        return client.get().uri(URI.create(url)).retrieve().body(String.class);
    }
}
