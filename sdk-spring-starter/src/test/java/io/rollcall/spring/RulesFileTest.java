package io.rollcall.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rollcall.Rollcall;
import io.rollcall.loadbalancer.policy.ServicePolicy;
import io.rollcall.spring.autoconfigure.RollcallAutoConfiguration;
import io.rollcall.spring.internal.config.PolicyManager;
import io.rollcall.testing.process.FileForm;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;

/** Tests rules from a file in combination with rules from properties. */
class RulesFileTest {

    @TempDir
    private Path folder;

    private Path file;
    private final ApplicationContextRunner app = new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(RollcallAutoConfiguration.class))
            .withPropertyValues(
                    "rollcall.registry=http://localhost:9",
                    "rollcall.services.users.retry.attempts=5",
                    "rollcall.services.orders.strategy=random");
    private ApplicationContextRunner appWithRules = app;

    @BeforeEach
    void writeRules() throws IOException {
        file = folder.resolve("rules.yaml");
        Files.writeString(file, "services: {users: {strategy: round-robin}}");
        appWithRules = app.withPropertyValues("rollcall.rules=file:" + file);
    }

    @Test
    void rulesOverrideProperties() {
        appWithRules.run(context -> {
            assertThat(policy(context, "users").strategy().name()).isEqualTo("round-robin");
            assertThat(policy(context, "users").retry().attempts()).isEqualTo(5);
            assertThat(policy(context, "orders").strategy().name()).isEqualTo("random");
        });
    }

    @ParameterizedTest
    @EnumSource
    void readsEveryFormOfTheFile(FileForm form) throws IOException {
        form.write(file, "# REMARK\nservices: {users: {strategy: round-robin}}\n");

        appWithRules.run(context ->
                assertThat(policy(context, "users").strategy().name()).isEqualTo("round-robin"));
    }

    @Test
    void customizersOverrideRules() {
        appWithRules
                .withBean(
                        RollcallBuilderCustomizer.class,
                        () -> builder -> builder.service("users", policy -> policy.drainingAsLastResort(false)))
                .run(context -> {
                    assertThat(policy(context, "users").strategy().name()).isEqualTo("round-robin");
                    assertThat(policy(context, "users").drainingAsLastResort()).isFalse();
                });
    }

    @Test
    void readsRulesFromFilePathOrOtherResource() {
        app.withPropertyValues("rollcall.rules=" + file)
                .run(context ->
                        assertThat(policy(context, "users").strategy().name()).isEqualTo("round-robin"));
        app.withPropertyValues("rollcall.rules=classpath:rules/rules.yaml")
                .run(context ->
                        assertThat(policy(context, "users").strategy().name()).isEqualTo("weighted-random"));
    }

    @Test
    void reloadsChangedFileAndReappliesCustomizers() {
        appWithRules
                .withBean(
                        RollcallBuilderCustomizer.class,
                        () -> builder -> builder.service("users", policy -> policy.drainingAsLastResort(false)))
                .run(context -> {
                    Files.writeString(file, "services: {users: {strategy: weighted-random}}");

                    await().until(() ->
                            policy(context, "users").strategy().name().equals("weighted-random"));
                    assertThat(policy(context, "users").retry().attempts()).isEqualTo(5);
                    assertThat(policy(context, "users").drainingAsLastResort()).isFalse();
                });
    }

    @Test
    @Tag("extended")
    void keepsRulesIfChangedFileIsInvalid() {
        appWithRules.run(context -> {
            PolicyManager policies = context.getBean(PolicyManager.class);
            Files.writeString(file, "services: {users: {strategy: fastest}}");

            await().until(() -> policies.problem().isPresent());
            assertThat(policies.problem().orElseThrow()).contains("\"fastest\" (expected: one of");
            assertThat(policy(context, "users").strategy().name()).isEqualTo("round-robin");

            Files.writeString(file, "services: {users: {strategy: random}}");
            await().until(() -> policies.problem().isEmpty());
        });
    }

    @Test
    void failsStartupIfFileIsMissingOrInvalid() throws IOException {
        Files.writeString(file, "services: {users: {strategy: fastest}}");
        appWithRules.run(context -> assertThat(context)
                .getFailure()
                .hasStackTraceContaining("InvalidSettingException: rollcall.rules: file:" + file + ":1:")
                .hasStackTraceContaining("services.users.strategy: \"fastest\" (expected: one of"));
        app.withPropertyValues("rollcall.rules=file:" + folder.resolve("none.yaml"))
                .run(context -> assertThat(context).getFailure().hasStackTraceContaining("none.yaml\" cannot be read"));
    }

    @Test
    void noThreadIsLeftWhenTheContextIsClosed() {
        appWithRules.run(context -> assertThat(watchThreads()).isNotEmpty());

        await().until(() -> watchThreads().isEmpty());
    }

    private static ServicePolicy policy(ApplicationContext context, String service) {
        return context.getBean(Rollcall.class).service(service).policy();
    }

    private static List<Thread> watchThreads() {
        return Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> thread.getName().startsWith("rollcall-rules"))
                .toList();
    }
}
