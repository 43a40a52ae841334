package io.rollcall.readme;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.DiscoveredService;
import io.rollcall.Rollcall;
import io.rollcall.loadbalancer.Selection;
import io.rollcall.model.RequestContext;
import io.rollcall.spring.autoconfigure.RollcallAutoConfiguration;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.env.YamlPropertySourceLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.core.env.PropertySource;
import org.springframework.core.io.ByteArrayResource;

/** Starts an application with the properties of the routing guide's step "Roll back". */
@Tag("extended")
class RollbackGuideTest {
    private static final String REGISTRY = "static:user-service=127.0.0.1:1?version=1.4.0,127.0.0.1:2?version=2.0.0";

    @Test
    void canaryGetsNoCallOrRetryWhileStableVersionFails() throws IOException {
        String section =
                Files.readString(Path.of("../../docs/guides/routing.md")).split("### Roll back")[1];
        String yaml = section.split("```(yaml)?")[1];
        PropertySource<?> properties = new YamlPropertySourceLoader()
                .load("guide", new ByteArrayResource(yaml.getBytes(UTF_8)))
                .get(0);

        new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(RollcallAutoConfiguration.class))
                .withInitializer(
                        context -> context.getEnvironment().getPropertySources().addFirst(properties))
                .withPropertyValues("rollcall.registry=" + REGISTRY, "rollcall.discovery.lookup-timeout=1m")
                .run(context -> {
                    DiscoveredService users = context.getBean(Rollcall.class).service("user-service");
                    for (int i = 0; i < 100; i++) {
                        Selection selection = users.select(RequestContext.empty());
                        selection.failed();
                        selection.eject("broken");

                        assertThat(selection.instance().version()).isEqualTo("1.4.0");
                        assertThat(selection.next()).isEmpty();
                    }
                });
    }
}
