package io.rollcall.wasm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

class ModuleCompilerTest {
    /** After an upgrade, check the generated names that ModuleCompiler relinks, and then update its constant. */
    @Test
    void supportsTheChicoryVersionOfTheBuild() {
        assertThat(ModuleCompiler.chicoryVersion()).isEqualTo(ModuleCompiler.CHICORY_VERSION);
    }

    @Test
    void blamesChicoryIfItsVersionIsUnsupported() {
        assertThatThrownBy(() -> ModuleCompiler.checkChicoryVersion("1.6.1"))
                .isInstanceOf(ModuleException.class)
                .hasMessageStartingWith("Chicory version: 1.6.1 (expected: " + ModuleCompiler.CHICORY_VERSION)
                .hasMessageContaining("engine=interpreter");
    }
}
