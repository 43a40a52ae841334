package io.rollcall.spring.internal.diagnostics;

import io.rollcall.spring.InvalidSettingException;

/** Checks that the application runs on Spring Boot 4. The Spring Boot 3 starter has its own version of this class. */
public final class BootVersionCheck {
    private BootVersionCheck() {}

    /**
     * Checks the major version of Spring Boot.
     *
     * @param version the version of Spring Boot on the class path
     * @throws InvalidSettingException if the major version is not 4. With another major version, most
     *     auto-configurations would be skipped silently.
     */
    public static void check(String version) {
        if (!version.startsWith("4.")) {
            throw new InvalidSettingException(
                    "rollcall-spring-boot-starter",
                    "on the class path of Spring Boot " + version + " (expected: Spring Boot 4)",
                    "Replace this dependency with io.rollcall:rollcall-spring-boot3-starter.");
        }
    }
}
