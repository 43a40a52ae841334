package io.rollcall.cli;

import io.rollcall.cli.terminal.Output;
import io.rollcall.wasm.ModuleCheck;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** The parent command for WebAssembly load balancing strategies. */
@Command(
        name = "wasm",
        description = "Checks a WebAssembly load balancing strategy.",
        subcommands = WasmCommand.Check.class,
        sortOptions = false)
final class WasmCommand {

    /** Loads and runs a module as an application would. */
    @Command(
            name = "check",
            description =
                    "Runs a module as an application would. Exits with 1 if Rollcall would reject or disable the module.",
            sortOptions = false)
    static final class Check implements Callable<Integer> {
        @Parameters(paramLabel = "FILE", description = "The module, such as p2c.wasm.")
        private Path file = Path.of("");

        @Mixin
        private Output output = new Output();

        @Override
        public Integer call() {
            ModuleCheck check = ModuleCheck.of(file);
            output.print(
                    new Result(file.toString(), check.problems(), check.pickNanos(), check.leastRequestNanos()),
                    () -> formatResult(check));
            return check.problems().isEmpty() ? 0 : 1;
        }

        private String formatResult(ModuleCheck check) {
            if (check.problems().isEmpty()) {
                return String.format(
                        Locale.ROOT,
                        "%s works: strategy wasm:%s%n  a pick takes %.0f ns, with least-request %.0f ns",
                        file,
                        file.toAbsolutePath().normalize(),
                        check.pickNanos(),
                        check.leastRequestNanos());
            }
            return file + " does not work:" + System.lineSeparator() + "  "
                    + String.join(System.lineSeparator() + "  ", check.problems());
        }
    }

    /** The output of {@code --json}. */
    record Result(String file, List<String> problems, double pickNanos, double leastRequestNanos) {}
}
