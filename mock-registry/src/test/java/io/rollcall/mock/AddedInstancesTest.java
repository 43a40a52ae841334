package io.rollcall.mock;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.rollcall.mock.instance.RegisteredInstance;
import java.time.Duration;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class AddedInstancesTest {
    @AutoClose
    private final MockRegistry registry = MockRegistry.start();

    @ParameterizedTest
    @CsvSource({
        "http://localhost:8089, localhost, 8089, false",
        "http://127.0.0.1:8089/, 127.0.0.1, 8089, false",
        "http://[::1]:8089, ::1, 8089, false",
        "http://shop_users:8089, shop_users, 8089, false",
        "https://localhost, localhost, 443, true"
    })
    void readsAddressFromUrl(String url, String host, int port, boolean secure) {
        RegisteredInstance addedInstance = registry.add("users", url, instance -> instance.version("2.0.0"));

        assertThat(addedInstance).extracting("ip", "port", "secure").containsExactly(host, port, secure);
        assertThat(addedInstance.metadata()).containsEntry("version", "2.0.0");
        assertThat(registry.instances("users")).containsExactly(addedInstance);
    }

    @ParameterizedTest
    @ValueSource(strings = {"localhost:8089", "http://localhost:8089/api", "http://me:secret@localhost:8089"})
    void rejectsOtherUrls(String url) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> registry.add("users", url))
                .withMessageContaining("expected: http://host:port")
                .withMessageNotContaining("secret");
    }

    @Test
    void keepsInstancesUntilReset() {
        registry.add("users", "http://localhost:1");
        registry.add("users", "http://localhost:2");

        registry.clock().advance(Duration.ofMinutes(5));
        registry.restart();
        registry.clock().advance(Duration.ofMinutes(5));
        assertThat(registry.instances("users")).hasSize(2);

        registry.reset();
        registry.restart();
        assertThat(registry.instances()).isEmpty();
    }

    @Test
    void keepsMatchingInstancesOnReset() {
        RegisteredInstance keptInstance = registry.add("users", "http://localhost:1");
        registry.add("users", "http://localhost:2");
        registry.drain("users", keptInstance.id(), true);

        registry.reset(instance -> instance.port() == 1);
        registry.clock().advance(Duration.ofMinutes(5));

        assertThat(registry.instances("users")).containsExactly(keptInstance);
        assertThat(registry.deregister("users", keptInstance.id())).isTrue();
    }
}
