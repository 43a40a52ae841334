package io.rollcall.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rollcall.InternalRollcall;
import io.rollcall.Rollcall;
import io.rollcall.RollcallBuilder;
import io.rollcall.internal.registry.Backends;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests what the backends and their providers state about themselves. Only this module has all backends. */
class BackendNeedsTest {
    @ParameterizedTest
    @CsvSource({
        "consul://a, true",
        "CONSUL://a, true",
        "dns://a, true",
        "etcd://a, true",
        "eureka://a, true",
        "gossip://a, true",
        "nacos://a, true",
        "kubernetes://a, true",
        "zookeeper://a, true",
        "consuls://a, false",
        "nacoss://a, false",
        "kubernetes:///, false",
        "kubernetess://a, false",
        "custom://a, false"
    })
    void knowsWhichUrlsIgnoreTls(String url, boolean ignoresTls) {
        assertThat(Backends.ignoresTls(url)).isEqualTo(ignoresTls);
    }

    @ParameterizedTest
    @CsvSource({"dns://a, false", "gossip://a, false", "file:/a, false", "zookeeper://a, true", "http://a, true"})
    void knowsWhichBackendsLogIn(String url, boolean logsIn) {
        assertThat(Backends.findProvider(url).orElseThrow().logsIn()).isEqualTo(logsIn);
    }

    @ParameterizedTest
    @CsvSource({"kubernetes://127.0.0.1:1, true", "consul://127.0.0.1:1, false"})
    void knowsWhetherAnyRegistryListsPods(String url, boolean listsPods) {
        try (Rollcall rollcall = Rollcall.builder()
                .registry("static:users=127.0.0.1:1")
                .alsoDiscoverFrom(url)
                .build()) {
            assertThat(InternalRollcall.discoversPods(rollcall)).isEqualTo(listsPods);
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = ';',
            value = {"etcd://127.0.0.1:1,192.0.2.1:1; true", "consul://192.0.2.1?dc=a&token=marker; false"})
    void refusesToSendCredentialsToAnotherHostWithoutTheConfiguredTls(String url, boolean hasToken) {
        RollcallBuilder builder = Rollcall.builder().registry(url).registryTls(tls -> {});
        if (hasToken) {
            builder.registryToken("marker");
        }

        assertThatThrownBy(builder::build)
                .hasMessageContaining("would get the credentials in cleartext")
                .hasMessageNotContaining("marker");
    }
}
