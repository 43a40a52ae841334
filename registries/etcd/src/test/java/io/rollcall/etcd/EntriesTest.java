package io.rollcall.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.model.ServiceInstance;
import io.rollcall.registry.BackendContext;
import io.rollcall.registry.RegistryBackend;
import io.rollcall.registry.ServiceView;
import io.rollcall.time.TimeSource;
import java.time.Duration;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Tests that Rollcall and third-party tools can read each other's entries. */
@Tag("process")
class EntriesTest {
    @RegisterExtension
    static final EtcdServer ETCD = EtcdServer.shared();

    private final RegistryBackend backend = new EtcdRegistryProvider()
            .create(ETCD.uri("prefix=/shop"), BackendContext.of(TimeSource.system(), Duration.ofSeconds(10)));

    @AfterEach
    void disconnect() {
        backend.close();
    }

    private ServiceView users() {
        return backend.fetch("users", null).orElseThrow();
    }

    @Test
    void writesEntryInGrpcNamingFormat() {
        backend.register(ServiceInstance.named("users")
                .id("u-1")
                .host("2001:db8::7")
                .port(9090)
                .build());

        JsonNode entry = new JsonMapper().readTree(ETCD.get("/shop/users/u-1"));

        assertThat(entry.path("Op").intValue()).isZero();
        assertThat(entry.path("Addr").stringValue()).isEqualTo("[2001:db8::7]:9090");
        assertThat(entry.path("Metadata").isObject()).isTrue();
    }

    @Test
    void readsThirdPartyEntries() {
        ETCD.put(
                "/shop/users/10.0.0.1:80", "{\"Op\":0,\"Addr\":\"10.0.0.1:80\",\"Metadata\":{\"zone\":\"a\",\"n\":7}}");
        ETCD.put("/shop/users/plain", "http://10.0.0.2:81/");
        ETCD.put("/shop/users/six", "[2001:db8::7]:82");

        ServiceView view = users();

        assertThat(view.instances())
                .extracting(ServiceInstance::authority)
                .containsExactlyInAnyOrder("10.0.0.1:80", "10.0.0.2:81", "[2001:db8::7]:82");
        assertThat(view.instances())
                .filteredOn(instance -> instance.port() == 80)
                .singleElement()
                .satisfies(instance -> {
                    assertThat(instance.id()).startsWith("10-0-0-1-80.");
                    assertThat(instance.zone()).isEqualTo("a");
                    assertThat(instance.metadata("n")).isEqualTo("7");
                });
        assertThat(backend.services()).containsExactly("users");
    }

    @Test
    void thirdPartyHttpsEntryIsSecure() {
        ETCD.put("/shop/users/tls", "https://10.0.0.1:8443");
        ETCD.put("/shop/users/plain", "http://10.0.0.2:8080");

        assertThat(users().instances())
                .filteredOn(ServiceInstance::secure)
                .extracting(ServiceInstance::authority)
                .containsExactly("10.0.0.1:8443");
    }

    @Test
    @Tag("F37")
    void dropsOnlyInvalidEntries() {
        backend.register(ServiceInstance.named("users")
                .id("u-1")
                .host("10.0.0.1")
                .port(80)
                .build());
        ETCD.put("/shop/users/garbage", "{\"Op\":");
        ETCD.put("/shop/users/nowhere", "{\"Op\":0,\"Addr\":\"0.0.0.0:80\"}");
        ETCD.put("/shop/users/empty", "");
        ETCD.put("/shop/users/stolen", ETCD.get("/shop/users/u-1"));
        ETCD.put("/shop/users/large", "x".repeat(1 << 20));

        ServiceView view = users();

        assertThat(view.instances()).extracting(ServiceInstance::id).containsExactly("u-1");
        assertThat(view.invalidEntries().stream().map(entry -> entry.id()).collect(Collectors.toSet()))
                .containsExactlyInAnyOrder("garbage", "nowhere", "empty", "stolen", "large");
    }
}
