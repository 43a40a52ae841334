package io.rollcall.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rollcall.mock.MockRegistry;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests how the commands print their registry. */
class RegistryNameTest {
    private final Terminal terminal = new Terminal();

    @ParameterizedTest
    @ValueSource(
            strings = {
                "services",
                "services --json",
                "lanes",
                "instances orders",
                "watch orders",
                "register orders --port 8080",
                "relay --port 0"
            })
    void printsNamespaceWithoutCredentials(String command) {
        try (MockRegistry registry = MockRegistry.builder().token("s3cret").start()) {
            String address = registry.uri().getAuthority() + "?namespace=prod";
            String commandLine = command + " --registry nacos://shop:s3cret@" + address + "&push=false";
            try (Terminal.Running process = terminal.start(commandLine.split(" "))) {
                await().untilAsserted(() -> assertThat(output()).contains("nacos://" + address));
            }
        }

        assertThat(output()).doesNotContain("s3cret");
    }

    @Test
    @Tag("process")
    void demoPrintsNamespaceWithoutCredentials() {
        printsNamespaceWithoutCredentials("demo");
    }

    private String output() {
        return terminal.out() + terminal.err();
    }
}
