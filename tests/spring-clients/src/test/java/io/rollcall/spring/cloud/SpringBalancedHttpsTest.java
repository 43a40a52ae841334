package io.rollcall.spring.cloud;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatRuntimeException;
import static org.awaitility.Awaitility.await;

import feign.Client;
import feign.Feign;
import feign.RequestLine;
import feign.Retryer;
import io.rollcall.mock.MockRegistry;
import io.rollcall.spring.TestApplication;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.cloud.client.loadbalancer.BlockingLoadBalancerInterceptor;
import org.springframework.cloud.client.loadbalancer.reactive.LoadBalancedExchangeFilterFunction;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.http.client.JdkClientHttpRequestFactory;
import org.springframework.http.client.reactive.JdkClientHttpConnector;
import org.springframework.web.client.RestClient;
import org.springframework.web.reactive.function.client.WebClient;

/** Tests the scheme of calls that Spring balances over the instances of Rollcall's discovery client. */
class SpringBalancedHttpsTest {

    private static final int TLS_HANDSHAKE = 22;

    private final Set<String> receivedProtocols = ConcurrentHashMap.newKeySet();

    interface Shop {
        @RequestLine("GET /")
        void get();
    }

    @ParameterizedTest
    @CsvSource(textBlock = """
            # primary, role of the other registry, its scheme, scheme of the instance, protocol of an https:// call
            consul,    fallback,                   http,       ,                       https
            http,      fallback,                   consul,     http,                   http
            http,      also-discover-from,         consul,     ,                       https
            eureka,    also-discover-from,         consul,     ,                       https
            """)
    void keepsHttpsOnlyIfInstanceHasNoScheme(
            String registryScheme,
            String otherRole,
            String otherScheme,
            @Nullable String instanceScheme,
            String httpsProtocol)
            throws IOException {
        try (MockRegistry registry = MockRegistry.start();
                ServerSocket shop = new ServerSocket(0, 50, InetAddress.getByName("127.0.0.1"));
                ConfigurableApplicationContext app = TestApplication.startWithoutWeb(
                        "caller",
                        URI.create(registryScheme + "://127.0.0.1:" + registry.port()
                                + (registryScheme.equals("eureka") ? "/eureka" : "")),
                        "rollcall." + otherRole + "=" + otherScheme + "://127.0.0.1:" + registry.port(),
                        "rollcall.request-timeout=1m",
                        "rollcall.loadbalancer.exclude=shop",
                        "spring.cloud.loadbalancer.retry.enabled=false")) {
            registry.add("shop", "http://127.0.0.1:" + shop.getLocalPort());
            new Thread(() -> recordProtocols(shop)).start();
            DiscoveryClient discovery = app.getBean(DiscoveryClient.class);
            await().until(() -> !discovery.getInstances("shop").isEmpty());

            assertThat(discovery.getInstances("shop").get(0).getScheme()).isEqualTo(instanceScheme);
            createClients(app).forEach((name, client) -> {
                for (String scheme : List.of("http", "https")) {
                    receivedProtocols.clear();
                    assertThatRuntimeException().isThrownBy(() -> client.accept(scheme + "://shop"));
                    assertThat(receivedProtocols)
                            .as(name)
                            .containsExactly(scheme.equals("https") ? httpsProtocol : scheme);
                }
            });
        }
    }

    private static Map<String, Consumer<String>> createClients(ConfigurableApplicationContext app) {
        RestClient restClient = RestClient.builder()
                .requestFactory(new JdkClientHttpRequestFactory())
                .requestInterceptor(app.getBean(BlockingLoadBalancerInterceptor.class))
                .build();
        WebClient webClient = WebClient.builder()
                .clientConnector(new JdkClientHttpConnector())
                .filter(app.getBean(LoadBalancedExchangeFilterFunction.class))
                .build();
        Feign.Builder feign = Feign.builder().client(app.getBean(Client.class)).retryer(Retryer.NEVER_RETRY);
        return Map.of(
                "RestClient", url -> restClient.get().uri(url).retrieve().toBodilessEntity(),
                "WebClient",
                        url -> webClient
                                .get()
                                .uri(url)
                                .retrieve()
                                .toBodilessEntity()
                                .block(),
                "Feign", url -> feign.target(Shop.class, url).get());
    }

    /** Closes each connection after its first byte, which shows whether the client uses TLS. */
    private void recordProtocols(ServerSocket server) {
        while (!server.isClosed()) {
            try (Socket socket = server.accept()) {
                int firstByte = socket.getInputStream().read();
                if (firstByte >= 0) {
                    receivedProtocols.add(firstByte == TLS_HANDSHAKE ? "https" : "http");
                }
            } catch (IOException e) {
                // The test has closed the server.
            }
        }
    }
}
