package io.rollcall.wasm;

import io.rollcall.loadbalancer.strategy.Strategies;
import io.rollcall.loadbalancer.strategy.Strategy;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;

/** The modules of {@code src/test/modules}. */
final class Modules {
    private static final Path FOLDER = Path.of("src/test/modules");

    private Modules() {}

    static Path file(String name) {
        return FOLDER.resolve(name + ".wasm");
    }

    static byte[] bytes(String name) throws IOException {
        return Files.readAllBytes(file(name));
    }

    static Strategy strategy(String name) {
        return Strategies.named("wasm:" + file(name));
    }

    /** Replaces {@code file} atomically, as a deployment does. */
    static void replace(Path file, String name) throws IOException {
        Path temporaryFile = Files.copy(file(name), file.resolveSibling("next"), StandardCopyOption.REPLACE_EXISTING);
        Files.move(temporaryFile, file, StandardCopyOption.ATOMIC_MOVE);
    }
}
