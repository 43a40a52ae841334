package io.rollcall.spring.cloud.loadbalancer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rollcall.spring.autoconfigure.RollcallAutoConfiguration;
import java.io.IOException;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.cloud.client.loadbalancer.LoadBalancerClient;
import org.springframework.cloud.client.loadbalancer.LoadBalancerInterceptor;
import org.springframework.cloud.loadbalancer.config.BlockingLoadBalancerClientAutoConfiguration;
import org.springframework.cloud.loadbalancer.config.LoadBalancerAutoConfiguration;
import org.springframework.context.ApplicationContext;
import org.springframework.http.HttpMethod;
import org.springframework.mock.http.client.MockClientHttpRequest;
import org.springframework.mock.http.client.MockClientHttpResponse;

/** Tests what an expected TLS name means if Spring Cloud's own classes send the request. */
@ExtendWith(OutputCaptureExtension.class)
@Isolated("reads what the process prints")
class SpringCloudTlsNameTest {
    private static final String EXPECTED_NAME = "rollcall.service-tls.expected-name={service}";

    private final ApplicationContextRunner app = new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(
                    RollcallAutoConfiguration.class,
                    RollcallLoadBalancerAutoConfiguration.class,
                    RollcallLoadBalancerDisabledAutoConfiguration.class,
                    LoadBalancerAutoConfiguration.class,
                    BlockingLoadBalancerClientAutoConfiguration.class))
            .withPropertyValues(
                    "rollcall.registry=static:vault=127.0.0.1:1,127.0.0.1:2?secure=true;legacy=127.0.0.1:3",
                    "rollcall.defaults.strategy=round-robin");

    @Test
    void interceptorUsesOnlySecureInstancesAndWarnsOnce(CapturedOutput log) {
        app.withPropertyValues(EXPECTED_NAME)
                .run(context -> assertThat(resolveUrls(context, "vault")).containsOnly("https://127.0.0.1:2/"));

        assertThat(log.getAll()).containsOnlyOnce("vault has an expected TLS name");
    }

    @Test
    void interceptorFailsIfNoInstanceIsSecure(CapturedOutput log) {
        app.withPropertyValues(EXPECTED_NAME)
                .run(context -> assertThatThrownBy(() -> resolveUrls(context, "legacy"))
                        .hasMessage("No instances available for legacy"));

        assertThat(log.getAll()).contains("no eligible instance is registered as secure");
    }

    @Test
    void interceptorStillCallsOtherServicesInCleartext(CapturedOutput log) {
        app.withPropertyValues("rollcall.service-tls.expected-names.vault=vault")
                .run(context -> assertThat(resolveUrls(context, "legacy")).containsOnly("http://127.0.0.1:3/"));

        assertThat(log.getAll()).doesNotContain("expected TLS name");
    }

    @ParameterizedTest
    @CsvSource({
        "false, rollcall.service-tls.expected-name={service}, true",
        "false, rollcall.service-tls.expected-names.vault=vault, true",
        "false, spring.application.name=orders, false",
        "true, rollcall.service-tls.expected-name={service}, false"
    })
    void warnsIfSpringCloudBalancesAllServices(boolean enabled, String property, boolean warns, CapturedOutput log) {
        app.withPropertyValues("rollcall.loadbalancer.enabled=" + enabled, property)
                .run(context -> assertThat(context).hasNotFailed());

        assertThat(log.getAll().contains("ignores expected TLS names")).isEqualTo(warns);
    }

    /** Returns the URLs to which Spring Cloud's interceptor sends four requests. */
    private static List<String> resolveUrls(ApplicationContext context, String service) throws IOException {
        LoadBalancerInterceptor interceptor = new LoadBalancerInterceptor(context.getBean(LoadBalancerClient.class));
        MockClientHttpRequest request =
                new MockClientHttpRequest(HttpMethod.GET, URI.create("http://" + service + "/"));
        List<String> urls = new ArrayList<>();
        for (int i = 0; i < 4; i++) {
            interceptor.intercept(request, new byte[0], (sentRequest, body) -> {
                urls.add(sentRequest.getURI().toString());
                return new MockClientHttpResponse();
            });
        }
        return urls;
    }
}
