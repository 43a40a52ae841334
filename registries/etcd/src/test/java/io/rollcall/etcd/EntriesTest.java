package io.rollcall.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.model.InstanceStatus;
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
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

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

    @ParameterizedTest
    @CsvSource({"UP, 100", "UP, 0", "DRAINING, 50", "DOWN, 100"})
    void writesFieldsOfGoServerAndOneOwnField(InstanceStatus status, int weight) {
        ServiceInstance instance = ServiceInstance.named("users")
                .id("u-1")
                .host("2001:db8::7")
                .port(9090)
                .secure(true)
                .status(status)
                .weight(weight)
                .build();
        backend.register(instance);

        ObjectNode entry = (ObjectNode) new JsonMapper().readTree(ETCD.get("/shop/users/u-1"));
        entry.remove("Rollcall");

        assertThat(entry.toString()).isEqualTo("{\"Op\":0,\"Addr\":\"[2001:db8::7]:9090\",\"Metadata\":null}");
        assertThat(users().instances())
                .singleElement()
                .extracting(ServiceInstance::status, ServiceInstance::weight, ServiceInstance::secure)
                .containsExactly(status, weight, true);
    }

    @Test
    void readsThirdPartyEntries() {
        ETCD.put(
                "/shop/users/10.0.0.1:80", "{\"Op\":0,\"Addr\":\"10.0.0.1:80\",\"Metadata\":{\"zone\":\"a\",\"n\":7}}");
        ETCD.put("/shop/users/go", "{\"Op\":0,\"Addr\":\"10.0.0.3:83\",\"Metadata\":null}");
        ETCD.put("/shop/users/plain", "http://10.0.0.2:81/");
        ETCD.put("/shop/users/six", "[2001:db8::7]:82");

        ServiceView view = users();

        assertThat(view.instances())
                .extracting(ServiceInstance::authority)
                .containsExactlyInAnyOrder("10.0.0.1:80", "10.0.0.2:81", "[2001:db8::7]:82", "10.0.0.3:83");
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
