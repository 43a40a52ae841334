package io.rollcall.benchmarks.soak;

import io.rollcall.benchmarks.machine.Checkout;
import io.rollcall.benchmarks.machine.TemporaryFolder;
import io.rollcall.loadbalancer.strategy.Strategies;
import io.rollcall.loadbalancer.strategy.Strategy;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;

/** A WebAssembly strategy whose file is replaced while callers use it. This class is thread-safe. */
final class SwappedModule implements AutoCloseable {
    /**
     * The replacement modules. Some modules work, some are rejected when they load, and some fail on the first pick.
     */
    static final List<String> REPLACEMENTS = List.of(
            "samples/cost",
            "samples/near",
            "src/test/modules/imports",
            "src/test/modules/old",
            "src/test/modules/endless",
            "src/test/modules/index",
            "src/test/modules/recursive",
            "src/test/modules/trap");

    private static final String DEFAULT_MODULE = "samples/p2c";

    private final TemporaryFolder folder;
    private final Path file;
    private final Strategy strategy;

    SwappedModule() {
        try {
            this.folder = TemporaryFolder.create("soak-module");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        this.file = folder.path().resolve("strategy.wasm");
        restore();
        this.strategy = Strategies.named("wasm:" + file);
    }

    Strategy strategy() {
        return strategy;
    }

    /** Atomically replaces the file with another module. */
    void swap(String module) {
        try {
            Path temporaryFile = file.resolveSibling("next");
            Files.copy(
                    Checkout.folder().resolve("loadbalancer/wasm/" + module + ".wasm"),
                    temporaryFile,
                    StandardCopyOption.REPLACE_EXISTING);
            Files.move(temporaryFile, file, StandardCopyOption.ATOMIC_MOVE);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    void restore() {
        swap(DEFAULT_MODULE);
    }

    @Override
    public void close() {
        try {
            folder.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
