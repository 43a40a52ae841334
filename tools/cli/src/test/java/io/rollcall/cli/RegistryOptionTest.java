package io.rollcall.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rollcall.Rollcall;
import io.rollcall.mock.MockRegistry;
import io.rollcall.mock.instance.RegistrationRequest;
import io.rollcall.testing.process.StandardError;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import picocli.CommandLine;

@Isolated("reads the standard error stream")
class RegistryOptionTest {
    @Test
    void warnsAboutPolicyOnlyInCommandsThatSelectInstances() {
        StandardError log = StandardError.capture();
        try (log;
                MockRegistry registry =
                        MockRegistry.builder().ttl(Duration.ofHours(1)).start()) {
            for (String service : List.of("listed", "called")) {
                registry.register(RegistrationRequest.of(service, "10.0.0.1", 80)
                        .metadata("env", "prod")
                        .build());
                registry.register(RegistrationRequest.of(service, "10.0.0.2", 80)
                        .metadata("env", "test")
                        .build());
                registry.register(RegistrationRequest.of(service, "10.0.0.3", 80)
                        .metadata("lane", "pr-1")
                        .build());
            }
            RegistryOption option = CommandLine.populateCommand(new RegistryOption(), "--registry=" + registry.uri());
            try (Rollcall reader = option.connect()) {
                assertThat(reader.service("listed").instances()).hasSize(3);
                try (Rollcall caller = option.connectAsCaller()) {
                    assertThat(caller.service("called").instances()).hasSize(3);
                    await().until(() -> log.text().contains("called: calls can go to several environments"));
                }
            }
        }

        assertThat(log.text()).doesNotContain("listed: ");
    }
}
