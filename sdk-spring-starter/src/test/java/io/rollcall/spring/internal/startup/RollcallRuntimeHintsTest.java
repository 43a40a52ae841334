package io.rollcall.spring.internal.startup;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.eureka.EurekaRegistryProvider;
import io.rollcall.spring.ServiceProperties;
import java.lang.reflect.Method;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.aot.hint.RuntimeHints;
import org.springframework.aot.hint.RuntimeHintsRegistrar;
import org.springframework.aot.hint.predicate.RuntimeHintsPredicates;
import org.springframework.boot.http.client.InetAddressFilter;
import org.springframework.core.io.support.SpringFactoriesLoader;
import org.springframework.http.client.JettyClientHttpRequestFactory;
import org.springframework.web.client.RestClient;
import org.springframework.web.reactive.function.client.WebClient;

class RollcallRuntimeHintsTest {

    private final RuntimeHints hints = new RuntimeHints();

    @BeforeEach
    void registerHintsFromTheFactoriesFile() {
        SpringFactoriesLoader.forResourceLocation("META-INF/spring/aot.factories")
                .load(RuntimeHintsRegistrar.class)
                .stream()
                .filter(RollcallRuntimeHints.class::isInstance)
                .forEach(registrar -> registrar.registerHints(hints, getClass().getClassLoader()));
    }

    @Test
    void coversTheAccessorsOfProperties() throws NoSuchMethodException {
        Method budget = ServiceProperties.Retry.class.getMethod("budget");

        assertThat(RuntimeHintsPredicates.reflection().onMethodInvocation(budget))
                .accepts(hints);
    }

    @ParameterizedTest
    @ValueSource(classes = {RestClient.class, RestClient.Builder.class, WebClient.class, WebClient.Builder.class})
    void coversTheProxiesOfBalancedBuilders(Class<?> type) {
        assertThat(RuntimeHintsPredicates.proxies().forInterfaces(type)).accepts(hints);
        assertThat(type.getMethods())
                .allSatisfy(
                        method -> assertThat(RuntimeHintsPredicates.reflection().onMethodInvocation(method))
                                .accepts(hints));
    }

    @Test
    void coversTheClientOfJettysFactory() {
        assertThat(RuntimeHintsPredicates.reflection().onFieldAccess(JettyClientHttpRequestFactory.class, "httpClient"))
                .accepts(hints);
    }

    @Test
    void coversTheAddressFilter() {
        assertThat(RuntimeHintsPredicates.reflection().onType(InetAddressFilter.class))
                .accepts(hints);
    }

    @Test
    void coversTheBackendThatEnablesOldSettings() {
        assertThat(RuntimeHintsPredicates.reflection().onType(EurekaRegistryProvider.class))
                .accepts(hints);
    }
}
