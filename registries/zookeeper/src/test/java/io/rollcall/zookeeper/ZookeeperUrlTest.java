package io.rollcall.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rollcall.registry.BackendContext;
import io.rollcall.registry.security.Credentials;
import io.rollcall.registry.security.Tls;
import io.rollcall.time.TimeSource;
import java.net.URI;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ZookeeperUrlTest {
    private static final BackendContext CONTEXT = BackendContext.of(TimeSource.system(), Duration.ofSeconds(60));

    private static ZookeeperUrl url(String text) {
        return ZookeeperUrl.of(URI.create(text));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = ' ',
            value = {
                "zookeeper://zk_1 zk_1:2181 /services zookeeper://zk_1:2181",
                "zookeeper://zk1,10.0.0.2:2182/ zk1:2181,10.0.0.2:2182 /services zookeeper://zk1:2181,10.0.0.2:2182",
                "zookeeper://[::1] [::1]:2181 /services zookeeper://[::1]:2181",
                "zookeeper://zk1/shop/eu zk1:2181 /shop/eu/services zookeeper://zk1:2181/shop/eu",
                "zookeeper://zk1/shop?prefix=/discovery zk1:2181 /shop/discovery"
                        + " zookeeper://zk1:2181?prefix=/shop/discovery"
            })
    void serversAndPathAreRead(String text, String servers, String root, String name) {
        ZookeeperUrl url = url(text);

        assertThat(url.servers()).isEqualTo(servers);
        assertThat(url.root()).isEqualTo(root);
        assertThat(url).hasToString(name);
        assertThat(url(name).root()).isEqualTo(root);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "zookeepers://zk1",
                "zookeeper://zk1,,zk2",
                "zookeeper://zk1,zk2:99999",
                "zookeeper://zk1?format=xml",
                "zookeeper://zk1?prefix=services",
                "zookeeper://zk1?prefix=/a/",
                "zookeeper://zk1/a//b",
                "zookeeper://zk1?ttl=1s",
                "zookeeper://zk1?chroot=/a"
            })
    void rejectsInvalidUrl(String text) {
        assertThatThrownBy(() -> url(text))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageStartingWith("registry: ")
                .hasMessageContaining("expected: ");
    }

    @Test
    void rejectsTokenAndTlsSettings() {
        ZookeeperRegistryProvider provider = new ZookeeperRegistryProvider();
        URI zookeeper = URI.create("zookeeper://zk1");

        assertThatThrownBy(() -> provider.create(zookeeper, CONTEXT.withCredentials(Credentials.token(() -> "s3cret"))))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("registryBasicAuth(user, password)")
                .hasMessageNotContaining("s3cret");
        assertThatThrownBy(() ->
                        provider.create(zookeeper, CONTEXT.withTls(Tls.builder().build())))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageStartingWith("tls: ");
    }
}
