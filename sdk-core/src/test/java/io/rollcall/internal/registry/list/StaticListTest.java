package io.rollcall.internal.registry.list;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rollcall.Rollcall;
import io.rollcall.model.ServiceInstance;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class StaticListTest {

    @Test
    void readsServicesFromUrl() {
        try (Rollcall rollcall = Rollcall.connect("static:user-service=host-a:8080,host-b:8080?zone=eu-1a&weight=50,"
                + "[2001:db8::7]:8443?secure=true;order-service=10.0.0.3:9090")) {
            assertThat(rollcall.services()).containsExactly("order-service", "user-service");
            assertThat(rollcall.service("user-service").instances())
                    .extracting(ServiceInstance::authority)
                    .containsExactly("host-a:8080", "host-b:8080", "[2001:db8::7]:8443");
            assertThat(rollcall.service("user-service").instances().get(1).weight())
                    .isEqualTo(50);
            assertThat(rollcall.service("user-service").instances().get(2).secure())
                    .isTrue();
            assertThat(rollcall.service("order-service").choose().port()).isEqualTo(9090);
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "static:user-service",
                "static:10.0.0.1:8080",
                "static:user-service=10.0.0.1",
                "static:user-service=10.0.0.1:8080/path",
                "static:user-service=10.0.0.1:8080?weight=heavy",
                "static:user-service=10.0.0.1:8080;user-service=10.0.0.2:8080",
                "static:user-service=10.0.0.1:8080?env=prod&env=staging",
                "static:user_service!=10.0.0.1:8080"
            })
    void reportsInvalidListAtStartup(String url) {
        assertThatThrownBy(() -> Rollcall.connect(url))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("(expected: ");
    }

    @Test
    void readsListAsPeopleTypeIt() {
        try (Rollcall rollcall = Rollcall.connect("""
                static: orders = 10.0.0.1:80?version=1.4.0+5&canary&owner=Anna+Smith%20Jr, host-b:80 ;
                  users=10.0.0.3:80""")) {
            assertThat(rollcall.services()).containsExactly("orders", "users");
            assertThat(rollcall.service("orders").instances())
                    .extracting(ServiceInstance::metadata)
                    .containsExactly(Map.of("version", "1.4.0+5", "canary", "", "owner", "Anna Smith Jr"), Map.of());
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"static:orders=10.0.0.1:80?owner=Anna Smith", "kubernetes:?selector=env in (prod)"})
    void namesSpaceInQuery(String url) {
        assertThatThrownBy(() -> Rollcall.connect(url)).hasMessageContaining("%20 for a space");
    }
}
