package io.rollcall.cli;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class WasmCommandTest {
    private final Terminal terminal = new Terminal();

    @Test
    @Tag("extended")
    void printsPickTimeOfValidModule() {
        assertThat(terminal.run("wasm", "check", "../../loadbalancer/wasm/samples/p2c.wasm"))
                .isZero();

        assertThat(terminal.out())
                .startsWith("../../loadbalancer/wasm/samples/p2c.wasm works: strategy wasm:/")
                .containsPattern("a pick takes \\d+ ns, with least-request \\d+ ns");
    }

    @Test
    void explainsRejectedModule() {
        assertThat(terminal.run("wasm", "check", "../../loadbalancer/wasm/src/test/modules/imports.wasm"))
                .isEqualTo(1);

        assertThat(terminal.lines())
                .containsExactly(
                        "../../loadbalancer/wasm/src/test/modules/imports.wasm does not work:",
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
