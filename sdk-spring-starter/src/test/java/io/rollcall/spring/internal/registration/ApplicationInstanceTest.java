package io.rollcall.spring.internal.registration;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.spring.RollcallProperties;
import io.rollcall.spring.internal.migration.OldClientDefaults;
import io.rollcall.spring.internal.migration.OldSettings;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.mock.env.MockEnvironment;

class ApplicationInstanceTest {
    private static final ListeningPorts SERVER = new ListeningPorts() {
        @Override
        public int mainPort() {
            return 8080;
        }

        @Override
        public String host() {
            return "10.0.9.5";
        }
    };

    /** If the instance has no host, the SDK registers the builder's host or a detected address. */
    @ParameterizedTest
    @CsvSource({
        "zone, a, false, 10.0.9.5:8080",
        "zone, a, true, 10.0.9.5:8080",
        "port, 8080, false, 10.0.9.5:8080",
        "port, 8080, true, :8080",
        "port, 32768, false, :32768",
        "port, 32768, true, :32768",
        "host, 10.0.0.1, false, 10.0.0.1:8080"
    })
    void registersServerAddressUnlessPortIsPublished(
            String property, String value, boolean hasConfiguredHost, String authority) {
        MockEnvironment environment = new MockEnvironment().withProperty("rollcall.instance." + property, value);
        ApplicationInstance application = new ApplicationInstance(
                Binder.get(environment).bindOrCreate("rollcall.instance", RollcallProperties.Instance.class),
                "orders",
                new OldClientDefaults(OldSettings.of(environment)),
                SERVER,
                false,
                Map.of());

        assertThat(application.buildInstance(hasConfiguredHost, List.of()).authority())
                .isEqualTo(authority);
    }
}
