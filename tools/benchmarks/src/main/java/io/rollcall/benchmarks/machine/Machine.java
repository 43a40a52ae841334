package io.rollcall.benchmarks.machine;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Describes the environment of a run, including the CPU model, the JDK and the background load. The CPU time of other
 * processes is only available on Linux. This class is immutable.
 */
public final class Machine {
    private static final Path CPU_INFO = Path.of("/proc/cpuinfo");

    private final double initialLoad = loadAverage();
    private final @Nullable CpuTime initialCpuTime = CpuTime.read();

    private Machine() {}

    /** Starts measuring the background load. */
    public static Machine startMonitoring() {
        return new Machine();
    }

    /**
     * Returns one line that describes the machine, the JDK and the background load since {@link #startMonitoring()}.
     */
    public String describe() {
        return String.format(
                Locale.ROOT,
                "machine: %d × %s, %s %s; %s %s; load %.1f before, %.1f after; %s",
                Runtime.getRuntime().availableProcessors(),
                readCpuModel(),
                System.getProperty("os.name"),
                System.getProperty("os.arch"),
                System.getProperty("java.vm.name"),
                System.getProperty("java.vm.version"),
                initialLoad,
                loadAverage(),
                describeCpuContention());
    }

    private String describeCpuContention() {
        CpuTime cpuTime = CpuTime.read();
        return initialCpuTime == null || cpuTime == null ? "steal unknown" : cpuTime.describeSince(initialCpuTime);
    }

    private static double loadAverage() {
        return ManagementFactory.getOperatingSystemMXBean().getSystemLoadAverage();
    }

    private static String readCpuModel() {
        try (Stream<String> lines = Files.lines(CPU_INFO)) {
            return lines.filter(line -> line.startsWith("model name"))
                    .map(line -> line.substring(line.indexOf(':') + 1).strip())
                    .findFirst()
                    .orElse("cores");
        } catch (IOException | RuntimeException e) {
            return "cores"; // The CPU model is only available on Linux, and not on every architecture.
        }
    }
}
