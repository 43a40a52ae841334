package io.rollcall.benchmarks.machine;

import java.net.URISyntaxException;
import java.nio.file.Path;
import java.util.List;

/** The source checkout in which the benchmarks were built. */
public final class Checkout {
    private Checkout() {}

    /**
     * Returns a copy of {@code command} that runs the code in another checkout. The paths in the command are changed to
     * point to {@code otherCheckout}. The benchmarks must already be built in that checkout.
     */
    public static List<String> relocateCommand(List<String> command, Path otherCheckout) {
        return command.stream()
                .map(part -> part.replace(folder().toString(), otherCheckout.toString()))
                .toList();
    }

    /**
     * Returns the root directory of the checkout, assuming that this class's jar is in {@code tools/benchmarks/target}.
     */
    public static Path folder() {
        try {
            return Path.of(Checkout.class
                            .getProtectionDomain()
                            .getCodeSource()
                            .getLocation()
                            .toURI())
                    .resolve("../../../..")
                    .normalize();
        } catch (URISyntaxException e) {
            throw new IllegalStateException(e);
        }
    }
}
