package io.rollcall.wasm;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.testing.process.Prerequisite;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Checks that each committed module is byte-identical to the result of compiling its source. */
@DisabledOnOs(OS.WINDOWS)
@Tag("process")
class SourcesTest {
    private static final Path SAMPLES = Path.of("samples");
    private static final Path TEST_MODULES = Path.of("src/test/modules");

    @TempDir
    private static Path folder;

    @BeforeAll
    static void compileSources() throws Exception {
        List<String> command = new ArrayList<>(List.of(
                "node",
                "--liftoff-only", // The compiler is WebAssembly, and optimizing it takes longer than running it.
                TEST_MODULES.resolve("compile.mjs").toString(),
                compiler().toString(),
                folder.toString()));
        samples().map(module -> module.toString().replace(".wasm", ".ts")).forEach(command::add);
        listFiles(TEST_MODULES, ".ts").map(Path::toString).forEach(command::add);
        listFiles(TEST_MODULES, ".wat").map(Path::toString).forEach(command::add);
        Process process = new ProcessBuilder(command).inheritIO().start();
        assertThat(process.waitFor()).isZero();
    }

    static Stream<Path> samples() throws IOException {
        return listFiles(SAMPLES, ".wasm");
    }

    static Stream<Path> testModules() throws IOException {
        return listFiles(TEST_MODULES, ".wasm");
    }

    private static Stream<Path> listFiles(Path folder, String extension) throws IOException {
        try (Stream<Path> files = Files.list(folder)) {
            return files.filter(file -> file.toString().endsWith(extension)).toList().stream();
        }
    }

    @ParameterizedTest
    @MethodSource("samples")
    void sampleMatchesCompiledAssemblyScriptSource(Path module) {
        assertThat(folder.resolve(module.getFileName())).hasSameBinaryContentAs(module);
    }

    @ParameterizedTest
    @MethodSource("testModules")
    void testModuleMatchesItsSource(Path module) {
        assertThat(folder.resolve(module.getFileName())).hasSameBinaryContentAs(module);
    }

    /** Returns the AssemblyScript compiler. The compiler for the WebAssembly text format is next to it. */
    private static Path compiler() {
        return Prerequisite.program(
                "asc",
                "ROLLCALL_ASC_DIR",
                "assemblyscript-0.28.21/node_modules/.bin",
                "loadbalancer/wasm/samples/install-compilers.sh");
    }
}
