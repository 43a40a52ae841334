package io.rollcall.cli;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class HelpTest {
    private final Terminal terminal = new Terminal();

    @ParameterizedTest
    @ValueSource(
            strings = {
                "demo",
                "registry",
                "relay",
                "services",
                "lanes",
                "instances",
                "compare",
                "watch",
                "gossip",
                "register",
                "call",
                "explain",
                "wasm"
            })
    void listsCommandAndPrintsItsHelp(String command) {
        assertThat(terminal.run("--help")).isZero();
        assertThat(terminal.run(command, "--help")).isZero();

        assertThat(terminal.out()).containsPattern("(?m)^  " + command + " ").contains("Usage: rollcall " + command);
        assertThat(terminal.out()).as("URLs and hosts, each on one line").doesNotContainPattern("(http:|seeds\\.)\\n");
    }

    @Test
    void hidesDemoInstanceCommand() {
        terminal.run("--help");

        assertThat(terminal.out()).doesNotContain("demo-instance").contains("bench", "measure", "simulate", "soak");
    }

    @Test
    void printsJavaVersion() {
        assertThat(terminal.run("--version")).isZero();

        assertThat(terminal.out())
                .contains("rollcall", "Java " + Runtime.version().feature());
    }
}
