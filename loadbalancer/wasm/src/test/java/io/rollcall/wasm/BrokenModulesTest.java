package io.rollcall.wasm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.rollcall.loadbalancer.LoadBalancer;
import io.rollcall.loadbalancer.strategy.Strategy;
import io.rollcall.model.RequestContext;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks that a broken module never fails a call. */
class BrokenModulesTest {

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "imports | is refused: import: env.abort (expected: no imports",
                "short   | is refused: rc_pick: (i64) -> i32 (expected: (i64, i64) -> i32)",
                "old     | is refused: rc_abi_version: 0 (expected: 1)",
                "large   | is refused: initial memory pages of 64 KiB: 65 (expected: at most 64)",
                "deep    | is refused: module: its calls nest too deeply while it starts",
                "vectors | is refused: function 2: V128_CONST (expected: instructions of WebAssembly 2.0",
                "absent  | is not there (expected: a WebAssembly module)",
                "trap    | is disabled: rc_pick: trap: Trapped on unreachable instruction",
                "outside | is disabled: rc_pick: trap: ",
                "index   | is disabled: rc_pick: 1000 (expected: a row from 0 to 4, or -1 to abstain)",
                "endless | is disabled: rc_pick: too many instructions",
                "greedy  | is disabled: rc_pick: too many instructions",
                "recursive | is disabled: rc_pick: too many instructions",
                "stalls  | is disabled: rc_filter: too many instructions"
            })
    void fallsBackToLeastRequestIfModuleIsBroken(String module, String reason) {
        Strategy strategy = Modules.strategy(module);
        LoadBalancer balancer = Fleets.balancer(strategy, Fleets.of(5));

        Set<String> pickedIds = new HashSet<>();
        for (int i = 0; i < 100; i++) {
            pickedIds.add(balancer.choose().id());
        }

        assertThat(pickedIds).hasSize(5);
        assertThat(strategy.failure()).contains(reason).endsWith("least-request picks instead");
        assertThat(balancer.explain(RequestContext.empty()).toString())
                .contains(strategy.name() + " " + strategy.failure());
    }

    @Test
    void rejectsPartiallyWrittenModule() throws Exception {
        byte[] content = Modules.bytes("second");
        for (int length = 0; length < content.length; length++) {
            byte[] prefix = Arrays.copyOf(content, length);
            assertThatExceptionOfType(ModuleException.class)
                    .as("%d bytes", length)
                    .isThrownBy(() -> StrategyModule.loadCompiled(prefix));
        }
    }

    @Test
    void usesFallbackIfModuleAbstains() {
        Strategy strategy = Modules.strategy("abstains");
        LoadBalancer balancer = Fleets.balancer(strategy, Fleets.of(2));

        assertThat(balancer.choose().id()).startsWith("u-");
        assertThat(strategy.failure()).isNull();
    }

    /** The module has a start function, and Chicory aborts any function if the thread is interrupted. */
    @Test
    void startsInstanceOnInterruptedThread() throws Exception {
        byte[] file = Files.readAllBytes(Path.of("src/test/modules/ring.wasm"));

        for (StrategyModule module : List.of(StrategyModule.loadInterpreted(file), StrategyModule.loadCompiled(file))) {
            Thread.currentThread().interrupt();
            try {
                module.start();
            } finally {
                assertThat(Thread.interrupted()).isTrue();
            }
        }
    }

    @Test
    void preservesInterruptFlagAndKeepsModuleUsable() {
        Strategy strategy = Modules.strategy("first");
        LoadBalancer balancer = Fleets.balancer(strategy, Fleets.of(5));

        Thread.currentThread().interrupt();
        balancer.update(Fleets.of(6));
        assertThat(balancer.choose().id()).isEqualTo("u-0");
        assertThat(Thread.interrupted()).isTrue();

        assertThat(strategy.failure()).isNull();
        assertThat(balancer.choose().id()).isEqualTo("u-0");
    }
}
