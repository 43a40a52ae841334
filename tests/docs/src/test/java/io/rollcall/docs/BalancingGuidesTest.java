package io.rollcall.docs;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.rollcall.DiscoveredService;
import io.rollcall.Rollcall;
import io.rollcall.loadbalancer.LoadBalancer;
import io.rollcall.loadbalancer.Selection;
import io.rollcall.loadbalancer.policy.ServicePolicy;
import io.rollcall.loadbalancer.route.Route;
import io.rollcall.loadbalancer.route.Subset;
import io.rollcall.model.Outcome;
import io.rollcall.model.RequestContext;
import io.rollcall.model.ServiceInstance;
import io.rollcall.spring.autoconfigure.RollcallAutoConfiguration;
import java.io.IOException;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.env.YamlPropertySourceLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.core.env.PropertySource;
import org.springframework.core.io.ByteArrayResource;

/** Starts an application with the properties of the guides to routing and load balancing. */
@Tag("extended")
class BalancingGuidesTest {
    private static final String REGISTRY = "static:user-service=127.0.0.1:1?version=1.4.0,127.0.0.1:2?version=2.0.0";

    @ParameterizedTest
    @ValueSource(strings = {"### Roll back", "## Route by header"})
    void canaryGetsNoCallOrRetryWhileStableVersionFailsHalfOfTheCalls(String heading) throws IOException {
        createRunner("routing.md", heading).run(context -> {
            DiscoveredService users = context.getBean(Rollcall.class).service("user-service");
            for (int i = 0; i < 100; i++) {
                Selection selection = users.select(RequestContext.empty());
                selection.complete(i % 2 == 0 ? Outcome.SERVER_ERROR : Outcome.SUCCESS);

                assertThat(selection.instance().version()).isEqualTo("1.4.0");
                if (i % 2 == 0) {
                    assertThat(selection.next()).isEmpty();
                }
            }
        });
    }

    @Test
    void checkOfRollbackFailsWithoutRollback() throws IOException {
        String page = Files.readString(Path.of("../../docs/guides/routing.md"));
        String stage = page.split("`explain\\(\\)` shows `")[1].split("`")[0];
        Route split = Route.split().add(10, Subset.version("2.x")).add(90, Subset.version("1.x"));

        createRunner("routing.md", "### Roll back").run(context -> {
            DiscoveredService users = context.getBean(Rollcall.class).service("user-service");
            assertThat(users.explain().toString()).contains(stage);
            assertThat(users.explain().toJson()).contains(stage);

            for (Route route : List.of(split, split.strict(), Route.to(Subset.version("1.x")))) {
                users.setPolicy(ServicePolicy.builder().route(route).build());
                for (int i = 0; i < 100; i++) {
                    users.choose();
                    assertThat(users.explain().toString()).doesNotContain(stage);
                }
            }
        });
    }

    @Test
    void callersAgreeOnSessionsWithUnequalZonesAndNewInstance() throws IOException {
        ServiceInstance.Builder user = ServiceInstance.named("users").host("10.0.0.1");
        List<ServiceInstance> fleet = IntStream.rangeClosed(1, 6)
                .mapToObj(i -> user.id("u" + i).port(i).zone(i == 1 ? "a" : "b").build())
                .toList();
        createRunner("load-balancing.md", "For sessions").run(context -> {
            DiscoveredService users = context.getBean(Rollcall.class).service("user-service");
            LoadBalancer.Builder builder = LoadBalancer.builder("users").policy(users.policy());
            LoadBalancer oldCaller = builder.build();
            LoadBalancer newCaller = builder.build();
            oldCaller.update(fleet.subList(0, 5));
            oldCaller.update(fleet);
            newCaller.update(fleet);

            assertThat(IntStream.range(0, 200).mapToObj(i -> RequestContext.of("user-id", "user-" + i)))
                    .allMatch(request -> oldCaller.choose(request).equals(newCaller.choose(request)));
        });
    }

    @Test
    void plainJavaGaugeShowsRejectedRuleFile(@TempDir Path folder) throws Exception {
        Path file = Files.writeString(folder.resolve("rules.yaml"), "services: {users: {strategy: random}}");
        MeterRegistry meters = new SimpleMeterRegistry();
        try (Recipes page = new Recipes("reference/rule-files.md", folder);
                Rollcall rollcall = Rollcall.builder().registry(REGISTRY).build()) {
            String source = """
                    import io.micrometer.core.instrument.*;
                    import io.rollcall.*;
                    import io.rollcall.rules.RuleWatcher;
                    import java.util.concurrent.atomic.AtomicInteger;
                    public class Reloads {
                        public static RuleWatcher start(Rollcall rollcall, MeterRegistry meterRegistry, java.nio.file.Path file) {
                            var base = Rollcall.builder().policies();
                            var log = org.slf4j.LoggerFactory.getLogger("rules");
                            %s
                            return watcher;
                        }
                    }
                    """.formatted(page.findBlock("rollcall.reload.rejected"));
            Method start =
                    page.compile(source, "Reloads").getMethod("start", Rollcall.class, MeterRegistry.class, Path.class);
            try (AutoCloseable watcher = (AutoCloseable) start.invoke(null, rollcall, meters, file)) {
                Gauge gauge = meters.get("rollcall.reload.rejected").gauge();
                assertThat(gauge.value()).isZero();

                Files.writeString(file, "services: {users: {strategy: randon}}");
                await().until(() -> gauge.value() == 1);
                Files.writeString(file, "services: {users: {strategy: round-robin}}");
                await().until(() -> gauge.value() == 0);
            }
        }
    }

    private static ApplicationContextRunner createRunner(String guide, String marker) throws IOException {
        String section = Files.readString(Path.of("../../docs/guides", guide)).split(marker)[1];
        String yaml = section.split("```(yaml)?")[1];
        PropertySource<?> properties = new YamlPropertySourceLoader()
                .load("guide", new ByteArrayResource(yaml.getBytes(UTF_8)))
                .get(0);
        return new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(RollcallAutoConfiguration.class))
                .withInitializer(
                        context -> context.getEnvironment().getPropertySources().addFirst(properties))
                .withPropertyValues("rollcall.registry=" + REGISTRY, "rollcall.discovery.lookup-timeout=1m")
                .withPropertyValues("rollcall.defaults.locality.zone=a", "rollcall.defaults.slow-start.window=1h");
    }
}
