package io.rollcall.spring.cloud.loadbalancer.clients;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.spring.TestApplication;
import io.rollcall.spring.internal.call.BalancedServices;
import io.rollcall.testing.Certificate;
import io.rollcall.testing.HttpInstance;
import java.net.URI;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.http.client.JdkClientHttpRequestFactory;
import org.springframework.web.client.RestClient;

/** Tests what an expected TLS name means for a client that cannot check the name. */
@Isolated
@ExtendWith(OutputCaptureExtension.class)
class ExpectedTlsNameTest {
    private static final String ROUTE = "spring.cloud.gateway.server.webflux.routes[0]";

    /** The TLS guide has every caller list the name, so refusing these calls would stop working gateways. */
    @ParameterizedTest
    @ValueSource(strings = {"expected-name={service}", "expected-names.vault=vault"})
    void routeWithCleartextSchemeUsesTlsAndWarnsOnce(String setting, CapturedOutput log) {
        try (HttpInstance tlsInstance = HttpInstance.secure("vault", "secure", Certificate.of("127.0.0.1"));
                HttpInstance cleartextInstance = HttpInstance.start("vault", "cleartext");
                ConfigurableApplicationContext gateway = startGateway(
                        setting,
                        cleartextInstance.instance().build().authority() + ","
                                + tlsInstance.instance().build().authority() + "?secure=true")) {
            RestClient browser = RestClient.builder()
                    .requestFactory(new JdkClientHttpRequestFactory())
                    .baseUrl("http://127.0.0.1:" + TestApplication.port(gateway))
                    .build();

            for (int i = 0; i < 4; i++) {
                assertThat(browser.get().uri("/vault").retrieve().body(String.class))
                        .isEqualTo("secure");
            }
            assertThat(log.getAll()).containsOnlyOnce("vault has an expected TLS name");
        }
    }

    @Test
    void warnsIfSpringCloudBalancesTheService(CapturedOutput log) {
        try (ConfigurableApplicationContext gateway = startGateway("expected-name={service}", "127.0.0.1:1")) {
            assertThat(gateway.getBean(BalancedServices.class).find("legacy")).isEmpty();

            assertThat(log.getAll()).contains("legacy has an expected TLS name, but Spring Cloud LoadBalancer ignores");
        }
    }

    private static ConfigurableApplicationContext startGateway(String setting, String instances) {
        return TestApplication.builder(
                        "gateway",
                        URI.create("static:vault=" + instances),
                        "test.gateway=webflux",
                        "rollcall.registration.enabled=false",
                        "rollcall.service-tls." + setting,
                        "rollcall.defaults.strategy=round-robin",
                        "rollcall.loadbalancer.exclude=legacy",
                        "spring.cloud.gateway.server.webflux.httpclient.ssl.use-insecure-trust-manager=true",
                        ROUTE + ".id=vault",
                        ROUTE + ".uri=lb:http://vault",
                        ROUTE + ".predicates[0]=Path=/vault")
                .web(WebApplicationType.REACTIVE)
                .run();
    }
}
