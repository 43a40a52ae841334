package io.rollcall.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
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

    @ParameterizedTest
    @CsvSource({"CLICOLOR, false", "CLICOLOR_FORCE, true"})
    @Tag("process")
    void colorsRedirectedOutputInGitBashOnlyOnRequest(String variable, boolean isColored) throws IOException {
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        ProcessBuilder command = new ProcessBuilder(java, "-Dos.name=Windows 10", Main.class.getName(), "demo", "-h");
        command.environment().keySet().removeIf(name -> name.contains("COLOR"));
        command.environment()
                .putAll(Map.of("CLASSPATH", System.getProperty("java.class.path"), "TERM", "xterm", variable, "1"));

        String help = new String(
                command.redirectErrorStream(true).start().getInputStream().readAllBytes(), UTF_8);

        assertThat(help).contains("Usage: ");
        assertThat(help.contains("\033")).as(help).isEqualTo(isColored);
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
