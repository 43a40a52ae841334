package io.rollcall.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class WasmCommandTest {
    private final Terminal terminal = new Terminal();

    @Test
    @Tag("extended")
    void printsPickTimeOfValidModule() {
        Path file = Path.of("../../loadbalancer/wasm/samples/p2c.wasm");

        assertThat(terminal.run("wasm", "check", file.toString())).isZero();

        assertThat(terminal.out())
                .startsWith(
                        file + " works: strategy wasm:" + file.toAbsolutePath().getRoot())
                .containsPattern("a pick takes \\d+ ns, with least-request \\d+ ns");
    }

    @Test
    void explainsRejectedModule() {
        Path file = Path.of("../../loadbalancer/wasm/src/test/modules/imports.wasm");

        assertThat(terminal.run("wasm", "check", file.toString())).isEqualTo(1);

        assertThat(terminal.lines())
                .containsExactly(
                        file + " does not work:",
                        "  import: env.abort (expected: no imports, because strategies are sandboxed)."
                                + " Next: build with asc's option --use abort=");
    }

    @Test
    void advisesWhatToLookForAfterTrap() {
        assertThat(terminal.run("wasm", "check", "../../loadbalancer/wasm/src/test/modules/trap.wasm"))
                .isEqualTo(1);

        assertThat(terminal.out()).contains("Next: look for a panic").doesNotContain("wasm check");
    }

    @Test
    @Tag("extended")
    void explainsModuleThatWouldBeDisabled() {
        assertThat(terminal.run("wasm", "check", "../../loadbalancer/wasm/src/test/modules/endless.wasm", "--json"))
                .isEqualTo(1);

        assertThat(terminal.lastJson().get("problems").get(0).asString())
                .startsWith("rc_pick: too many instructions")
                .endsWith("(among 2 instances)");
    }
}
