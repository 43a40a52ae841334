package io.rollcall.testing.process;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.fail;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import org.opentest4j.TestAbortedException;

/**
 * Provides external programs that tests need, such as a real registry server. The first test that requests a program
 * runs its install script, which does not need root. If a prerequisite is missing, the test is skipped. With CI=true,
 * the test fails instead. Thread-safe.
 */
public final class Prerequisite {
    /** The last output line of each install script that has run. Each script runs at most once per JVM. */
    private static final Map<String, String> INSTALL_RESULTS = new ConcurrentHashMap<>();

    private Prerequisite() {}

    /** Skips the test that throws it. */
    static final class Missing extends TestAbortedException {
        private static final long serialVersionUID = 1;

        private Missing(String message) {
            super(message);
        }
    }

    /**
     * Returns the path of the program {@code name}, in the folder that the environment variable {@code variable} names.
     *
     * @param folder the folder to use if the variable is not set, relative to {@code ~/.cache/rollcall}
     * @param script the install script, relative to the repository root, and its arguments
     */
    public static Path program(String name, String variable, String folder, String script) {
        String directory = Objects.requireNonNullElse(
                System.getenv(variable), System.getProperty("user.home") + "/.cache/rollcall/" + folder);
        return program(Path.of(directory, name), script, Map.of(variable, directory));
    }

    /** Returns {@code program}, which {@code script} installs system-wide. */
    public static Path program(Path program, String script) {
        return program(program, script, Map.of());
    }

    static Path program(Path program, String script, Map<String, String> environment) {
        String installResult = Files.exists(program)
                ? ""
                : INSTALL_RESULTS.computeIfAbsent(script, s -> install(program, s, environment));
        return requireFile(program, installResult, script);
    }

    /**
     * Returns {@code file}, which the build creates.
     *
     * @param nextStep the command that builds the file
     */
    public static Path requireFile(Path file, String nextStep) {
        return requireFile(file, "not there", nextStep);
    }

    private static Path requireFile(Path file, String problem, String nextStep) {
        if (StackWalker.getInstance()
                .walk(calls -> calls.anyMatch(call -> call.getMethodName().equals("<clinit>")))) {
            throw new IllegalStateException(file + ": asked for by a static field, which cannot skip its class. Next: "
                    + "ask in beforeAll, or later");
        }
        if (!Files.exists(file)) {
            String message = file + ": " + problem + ". Next: " + nextStep;
            if ("true".equals(System.getenv("CI"))) {
                fail(message);
            }
            throw new Missing(message);
        }
        return file;
    }

    /** Returns the last line that the script printed, or why it could not run. */
    private static String install(Path program, String script, Map<String, String> environment) {
        if (Boolean.getBoolean("maven.offline")) {
            return "not there, and Maven is offline";
        }
        System.out.println("Tests need " + program + ": " + script + " fetches it, once");
        List<String> command = new ArrayList<>(List.of(script.split(" ")));
        command.set(0, fromRoot(command.get(0)).toString());
        ProcessBuilder process = new ProcessBuilder(command).redirectErrorStream(true);
        process.environment().putAll(environment);
        try {
            String output = new String(Processes.start(process).getInputStream().readAllBytes(), UTF_8);
            return output.substring(output.stripTrailing().lastIndexOf('\n') + 1)
                    .strip();
        } catch (IOException e) {
            return String.valueOf(e.getMessage());
        }
    }

    /** Resolves a path against the repository root, because tests run in their module's folder. */
    static Path fromRoot(String file) {
        Path folder = Path.of("").toAbsolutePath();
        while (!Files.exists(folder.resolve("rollcall")) && folder.getParent() != null) {
            folder = folder.getParent();
        }
        return folder.resolve(file);
    }
}
