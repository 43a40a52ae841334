package io.rollcall.spring.metrics;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.rollcall.Rollcall;
import io.rollcall.spring.RollcallBuilderCustomizer;
import io.rollcall.spring.autoconfigure.RollcallAutoConfiguration;
import io.rollcall.spring.autoconfigure.RollcallRefreshAutoConfiguration;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.cloud.autoconfigure.ConfigurationPropertiesRebinderAutoConfiguration;
import org.springframework.cloud.autoconfigure.RefreshAutoConfiguration;
import org.springframework.cloud.context.refresh.ContextRefresher;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.core.env.MapPropertySource;

/** Checks that a running application reports a mistake in its configuration whenever a startup would. */
@ExtendWith(OutputCaptureExtension.class)
@Isolated("reads what the process prints")
class RejectedChangesTest {
    private static final String GOOD_PROPERTIES = "rollcall.services.users.strategy: random\n";
    private static final String GOOD_RULES = "services: {orders: {strategy: random}}\n";
    private static final String UNKNOWN = "unknown property";

    @TempDir
    private Path folder;

    @BeforeEach
    void writeGoodFiles() throws IOException {
        Files.writeString(folder.resolve("application.yaml"), GOOD_PROPERTIES);
        Files.writeString(folder.resolve("rules.yaml"), GOOD_RULES);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void reportsRefreshThatWouldFailRestart(boolean lazy) throws IOException {
        try (ConfigurableApplicationContext app = start(lazy)) {
            for (String properties : List.of(
                    "rollcall.services.users.strategy: randon",
                    "rollcall.services.users.timeout: soon",
                    "rollcall.services.users.route: [{to: {version: 1.x}}]",
                    "rollcall.services.users.routes: [{to: {version: '>>1'}}]",
                    "rollcall.services.users.hash-key: " + Application.FORBIDDEN_KEY)) {
                for (int repetition = 0; repetition < 2; repetition++) {
                    catchThrowable(() -> refresh(app, properties)); // A customizer's exception reaches the caller.
                    assertThat(readGauge(app)).as(properties).isOne();
                }
                assertThat(strategyOf(app, "users")).isEqualTo("random");
                assertThatThrownBy(() -> start(lazy).close(), "a restart with %s", properties);

                refresh(app, GOOD_PROPERTIES);
                assertThat(readGauge(app)).as("after %s", properties).isZero();
            }
        }
    }

    @Test
    void reportsRuleFileThatWouldFailRestart() throws IOException {
        Path file = folder.resolve("rules.yaml");
        try (ConfigurableApplicationContext app = start(false)) {
            Files.writeString(file, "services: {users: {hashKey: " + Application.FORBIDDEN_KEY + "}}\n");
            await().until(() -> readGauge(app) == 1);
            assertThatThrownBy(() -> start(false).close());

            refresh(app, "rollcall.services.users.strategy: round-robin");
            assertThat(strategyOf(app, "users")).isEqualTo("round-robin");
            assertThat(strategyOf(app, "orders")).isEqualTo("random");
            assertThat(readGauge(app)).as("after a good refresh").isOne();

            Files.writeString(file, GOOD_RULES);
            await().until(() -> readGauge(app) == 0);

            Files.delete(file);
            await().until(() -> readGauge(app) == 1);
            assertThatThrownBy(() -> start(false).close());
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void warnsOnceAboutNewUnknownKeyAsStartupDoes(boolean lazy, CapturedOutput output) throws IOException {
        String sharedKey = "rollcall.future-key: true\n";
        String typo = sharedKey + "rollcall.hartbeat: 3s\n";
        Files.writeString(folder.resolve("application.yaml"), sharedKey);
        try (ConfigurableApplicationContext app = start(lazy)) {
            refresh(app, typo);
            refresh(app, typo + GOOD_PROPERTIES);

            assertThat(strategyOf(app, "users")).isEqualTo("random");
            assertThat(readGauge(app)).isZero();
        }
        List<String> warnings = findWarnings(output);
        start(lazy).close();

        assertThat(warnings).hasSize(2);
        assertThat(findWarnings(output).subList(2, 4)).isEqualTo(warnings);
    }

    @Test
    void appliesRefreshIfUnknownKeyCannotBeRead(CapturedOutput output) throws IOException {
        try (ConfigurableApplicationContext app = start(false)) {
            app.getEnvironment()
                    .getPropertySources()
                    .addLast(new MapPropertySource("vault", Map.of("rollcall.future-key", "")) {
                        @Override
                        public Object getProperty(String name) {
                            if (name.equals("rollcall.future-key")
                                    && strategyOf(app, "users").equals("round-robin")) {
                                throw new IllegalStateException("The vault is sealed");
                            }
                            return super.getProperty(name);
                        }
                    });

            Files.writeString(folder.resolve("application.yaml"), "rollcall.services.users.strategy: round-robin");
            app.getBean(ContextRefresher.class).refresh();

            assertThat(strategyOf(app, "users")).isEqualTo("round-robin");
            assertThat(readGauge(app)).isZero();
            assertThat(output).contains("Failed to check for unknown");
        }
    }

    @Test
    void keepsGaugeIfChildContextCloses() throws IOException {
        try (ConfigurableApplicationContext app = start(false)) {
            new ApplicationContextRunner()
                    .withParent(app)
                    .withConfiguration(AutoConfigurations.of(
                            RollcallAutoConfiguration.class, RollcallMetricsAutoConfiguration.Meters.class))
                    .run(child -> assertThat(child).hasNotFailed());

            refresh(app, "rollcall.services.users.strategy: randon");

            assertThat(readGauge(app)).isOne();
        }
    }

    @Test
    void leavesGaugeToApplicationThatDefinesRollcall() {
        new ApplicationContextRunner()
                .withUserConfiguration(Application.class)
                .withBean(
                        Rollcall.class,
                        () -> Rollcall.builder()
                                .registry("static:users=127.0.0.1:1")
                                .build())
                .run(app -> assertThat(app.getBean(MeterRegistry.class)
                                .find("rollcall.reload.rejected")
                                .gauge())
                        .isNull());
    }

    private ConfigurableApplicationContext start(boolean lazy) {
        ConfigurableApplicationContext app = new SpringApplicationBuilder(Application.class)
                .web(WebApplicationType.NONE)
                .lazyInitialization(lazy)
                .properties(
                        "spring.config.additional-location=file:" + folder + "/",
                        "rollcall.registry=static:users=127.0.0.1:1",
                        "rollcall.rules=" + folder.resolve("rules.yaml"))
                .run();
        try {
            app.getBean(Rollcall.class);
            return app;
        } catch (RuntimeException e) {
            app.close();
            throw e;
        }
    }

    private void refresh(ConfigurableApplicationContext app, String yaml) throws IOException {
        Files.writeString(folder.resolve("application.yaml"), yaml);
        app.getBean(ContextRefresher.class).refresh();
    }

    private static double readGauge(ConfigurableApplicationContext app) {
        return app.getBean(MeterRegistry.class)
                .get("rollcall.reload.rejected")
                .gauge()
                .value();
    }

    private static String strategyOf(ConfigurableApplicationContext app, String service) {
        return app.getBean(Rollcall.class).service(service).policy().strategy().name();
    }

    /** Returns the warnings without the log's prefix. */
    private static List<String> findWarnings(CapturedOutput output) {
        return output.getAll()
                .lines()
                .filter(line -> line.contains(UNKNOWN))
                .map(line -> line.substring(line.indexOf(": rollcall.")))
                .toList();
    }

    @ImportAutoConfiguration({
        RefreshAutoConfiguration.class,
        ConfigurationPropertiesRebinderAutoConfiguration.class,
        RollcallAutoConfiguration.class,
        RollcallRefreshAutoConfiguration.class,
        RollcallMetricsAutoConfiguration.Meters.class
    })
    static class Application {
        static final String FORBIDDEN_KEY = "authorization";

        @Bean
        SimpleMeterRegistry meters() {
            return new SimpleMeterRegistry();
        }

        @Bean
        RollcallBuilderCustomizer companyRules() {
            return builder -> {
                if (FORBIDDEN_KEY.equals(builder.policies().forService("users").hashKey())) {
                    throw new IllegalArgumentException("Do not hash credentials");
                }
            };
        }
    }
}
