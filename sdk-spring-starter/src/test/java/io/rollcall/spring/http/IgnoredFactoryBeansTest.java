package io.rollcall.spring.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.spring.autoconfigure.RollcallAutoConfiguration;
import io.rollcall.testing.HttpInstance;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.parallel.Isolated;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.http.client.ClientHttpRequestFactoryBuilder;
import org.springframework.boot.http.client.autoconfigure.ClientHttpRequestFactoryBuilderCustomizer;
import org.springframework.boot.http.client.autoconfigure.HttpClientAutoConfiguration;
import org.springframework.boot.http.client.autoconfigure.imperative.ImperativeHttpClientAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.http.client.ClientHttpRequestFactory;
import org.springframework.http.client.SimpleClientHttpRequestFactory;
import org.springframework.web.client.RestClient;

@Isolated("Reads the log")
@ExtendWith(OutputCaptureExtension.class)
class IgnoredFactoryBeansTest {
    private static final String WARNING = "built-in RestClient ignores the beans";

    @AutoClose
    private final HttpInstance partner = HttpInstance.start("partner", "p-1");

    private final ApplicationContextRunner app = new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(
                    RollcallAutoConfiguration.class,
                    RollcallHttpClientsAutoConfiguration.BalancedRestClient.class,
                    HttpClientAutoConfiguration.class,
                    ImperativeHttpClientAutoConfiguration.class))
            .withBean(Builders.class)
            .withPropertyValues("rollcall.registry=static:;");

    record Builders(
            @RollcallBalanced RestClient.Builder first,
            @RollcallBalanced RestClient.Builder second) {}

    @Test
    void warnsOnceAboutBeansOfApplication(CapturedOutput log) {
        app.withBean("proxyFactory", ClientHttpRequestFactoryBuilder.class, ClientHttpRequestFactoryBuilder::jdk)
                .withBean("timeouts", ClientHttpRequestFactoryBuilderCustomizer.class, () -> builder -> builder)
                .withPropertyValues("rollcall.registry=static:users="
                        + partner.instance().build().authority())
                .run(context -> call("users", context.getBean(Builders.class)));

        assertThat(log).containsOnlyOnce(WARNING + " [proxyFactory, timeouts]");
    }

    @Test
    void factoryOfApplicationSendsOnlyToExternalHosts() {
        List<String> hosts = new ArrayList<>();
        ClientHttpRequestFactory factory = (url, method) -> {
            hosts.add(url.getHost());
            return new SimpleClientHttpRequestFactory().createRequest(url, method);
        };

        app.withBean("proxyFactory", ClientHttpRequestFactoryBuilder.class, () -> settings -> factory)
                .withPropertyValues("rollcall.registry=static:users="
                        + partner.instance().build().authority())
                .run(context -> {
                    Builders builders = context.getBean(Builders.class);
                    builders.first.build().get().uri("http://users/").retrieve().toBodilessEntity();
                    assertThat(hosts).isEmpty();

                    callExternalHost(builders);
                    assertThat(hosts).hasSize(2);
                });
    }

    @Test
    void doesNotWarnAboutBeansOfSpringBoot(CapturedOutput log) {
        app.run(context -> {
            assertThat(context).hasSingleBean(ClientHttpRequestFactoryBuilder.class);
            callExternalHost(context.getBean(Builders.class));
        });

        assertThat(log).doesNotContain(WARNING);
    }

    private void callExternalHost(Builders builders) {
        call(partner.instance().build().authority(), builders);
    }

    private static void call(String host, Builders builders) {
        for (RestClient.Builder builder : List.of(builders.first, builders.second)) {
            builder.build().get().uri("http://" + host).retrieve().toBodilessEntity();
        }
    }
}
