package io.rollcall.wasm;

import io.rollcall.model.ServiceInstance;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.Locale;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A parsed strategy name of the form {@code wasm:FILE?OPTIONS}. The option {@code sha256=HASH} pins the file's content,
 * and {@code engine=interpreter} disables compilation. All other options, such as {@code zone=eu-1a&tier=gold}, are the
 * caller's metadata.
 *
 * @param source the module's file and engine
 * @param caller an instance that holds the caller's metadata
 */
record ModuleName(Source source, ServiceInstance caller) {
    static final String SCHEME = "wasm";
    private static final Pattern HASH = Pattern.compile("[0-9a-f]{64}");

    /**
     * The location of a module and the engine that runs it.
     *
     * @param file the absolute path of the module
     * @param sha256 the expected hash as 64 lowercase hexadecimal digits, or null to accept any content
     * @param interpreted whether the module runs in the interpreter
     */
    record Source(Path file, @Nullable String sha256, boolean interpreted) {

        static Source of(Path file) {
            return new Source(file.toAbsolutePath().normalize(), null, false);
        }
    }

    static ModuleName parse(String name) {
        String location = name.substring(SCHEME.length() + 1);
        int queryIndex = location.indexOf('?');
        String file = queryIndex < 0 ? location : location.substring(0, queryIndex);
        if (file.isBlank()) {
            throw new IllegalArgumentException("strategy: \"" + name + "\" (expected: wasm:FILE)");
        }
        String sha256 = null;
        boolean interpreted = false;
        ServiceInstance.Builder caller = ServiceInstance.named("caller").id("caller");
        for (String option : queryIndex < 0
                ? new String[0]
                : location.substring(queryIndex + 1).split("&", -1)) {
            int equalsIndex = option.indexOf('=');
            if (equalsIndex < 1) {
                throw new IllegalArgumentException("strategy: \"" + name + "\" (expected: NAME=VALUE after ? and &)");
            }
            String value = option.substring(equalsIndex + 1);
            switch (option.substring(0, equalsIndex)) {
                case "sha256" -> sha256 = parseHash(value);
                case "engine" -> interpreted = isInterpreter(value);
                default -> caller.metadata(option.substring(0, equalsIndex), value);
            }
        }
        return new ModuleName(
                new Source(parsePath(file), sha256, interpreted), caller.port(1).build());
    }

    private static boolean isInterpreter(String engine) {
        if (!engine.equals("interpreter") && !engine.equals("compiler")) {
            throw new IllegalArgumentException("engine: \"" + engine + "\" (expected: compiler or interpreter)");
        }
        return engine.equals("interpreter");
    }

    private static Path parsePath(String file) {
        try {
            return Path.of(file).toAbsolutePath().normalize();
        } catch (InvalidPathException e) {
            throw new IllegalArgumentException("file: \"" + file + "\" (expected: a path)", e);
        }
    }

    private static String parseHash(String value) {
        String digits = value.toLowerCase(Locale.ROOT);
        if (!HASH.matcher(digits).matches()) {
            throw new IllegalArgumentException(
                    "sha256: \"" + value + "\" (expected: 64 hexadecimal digits, as sha256sum prints them)");
        }
        return digits;
    }

    /** Returns the name without options, for logs and metrics. */
    @Override
    public String toString() {
        return SCHEME + ":" + source.file();
    }
}
