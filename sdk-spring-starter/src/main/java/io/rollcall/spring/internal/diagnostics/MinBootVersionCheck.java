package io.rollcall.spring.internal.diagnostics;

import io.rollcall.spring.InvalidSettingException;
import org.springframework.boot.SpringBootVersion;
import org.springframework.context.ApplicationContextInitializer;
import org.springframework.context.ConfigurableApplicationContext;

/**
 * Rejects Spring Boot 3.4 and older. These versions cannot load Rollcall's auto-configurations, and do not know the
 * condition behind {@code rollcall.enabled}. This check therefore runs before the context is refreshed.
 */
final class MinBootVersionCheck implements ApplicationContextInitializer<ConfigurableApplicationContext> {

    @Override
    public void initialize(ConfigurableApplicationContext context) {
        check(SpringBootVersion.getVersion());
    }

    static void check(String version) {
        if (version.matches("(2|3\\.[0-4])\\..*")) {
            throw new InvalidSettingException(
                    "spring-boot",
                    version + " (expected: Spring Boot 3.5 or newer, which Rollcall's starters need)",
                    "Upgrade to Spring Boot 3.5, and use io.rollcall:rollcall-spring-boot3-starter. If you use Spring"
                            + " Cloud, also upgrade it to 2025.0.");
        }
    }
}
