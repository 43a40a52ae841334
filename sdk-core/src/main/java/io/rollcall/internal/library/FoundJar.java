package io.rollcall.internal.library;

import java.security.CodeSource;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A jar on the class path, with the version from its file name or manifest. */
record FoundJar(String version, String location) {
    /**
     * Matches the prefix and suffix around the path in URLs such as
     * {@code jar:nested:/app.jar/!BOOT-INF/lib/okio-jvm-3.9.0.jar!/}.
     */
    private static final Pattern URL_PREFIX_OR_SUFFIX = Pattern.compile("^(?:jar:)?(?:nested:|file:)?|!?/$");

    private static final Pattern VERSION_IN_NAME = Pattern.compile("-(\\d[^/]*)\\.jar$");

    static FoundJar of(Class<?> type) {
        CodeSource source = type.getProtectionDomain().getCodeSource();
        String location = source == null || source.getLocation() == null
                ? "the JVM"
                : URL_PREFIX_OR_SUFFIX.matcher(source.getLocation().toString()).replaceAll("");
        Matcher matcher = VERSION_IN_NAME.matcher(location);
        String manifestVersion = type.getPackage().getImplementationVersion();
        return new FoundJar(
                matcher.find() ? matcher.group(1) : Objects.requireNonNullElse(manifestVersion, "unknown version"),
                location);
    }

    @Override
    public String toString() {
        return version + " in " + location;
    }
}
