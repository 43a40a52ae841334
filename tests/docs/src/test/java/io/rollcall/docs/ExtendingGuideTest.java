package io.rollcall.docs;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.DiscoveredService;
import io.rollcall.Rollcall;
import io.rollcall.loadbalancer.LoadBalancer;
import io.rollcall.model.RequestContext;
import io.rollcall.model.ServiceInstance;
import io.rollcall.random.Randomness;
import io.rollcall.spring.autoconfigure.RollcallAutoConfiguration;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.env.YamlPropertySourceLoader;
import org.springframework.boot.test.context.assertj.AssertableApplicationContext;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.context.runner.ContextConsumer;
import org.springframework.core.env.PropertySource;
import org.springframework.core.io.ByteArrayResource;
import org.springframework.mock.http.server.reactive.MockServerHttpRequest;
import org.springframework.mock.web.server.MockServerWebExchange;
import org.springframework.web.server.ResponseStatusException;
import org.springframework.web.server.WebFilter;
import reactor.core.publisher.Mono;

/** Starts an application with the beans and the properties of the guide "Custom load balancer". */
@Tag("extended")
class ExtendingGuideTest {
    private static final Path PAGE = Path.of("../../docs/guides/extending.md");
    private static final Pattern YAML = Pattern.compile("```yaml\n(.*?)```", Pattern.DOTALL);
    private static final String TENANTS = "@Bean Tenants tenants() { return Map.of(\"acme\", \"a\")::get; }\n";
    private static final String REGISTRY = String.join(
            ";",
            "static:orders=127.0.0.1:1?shard=b,127.0.0.1:2?shard=a",
            "ledger=127.0.0.1:1?priority=10,127.0.0.1:2?priority=9,127.0.0.1:3",
            "search=127.0.0.1:1?version=1.9.0,127.0.0.1:2?version=1.10.0",
            "reports=127.0.0.1:1,127.0.0.1:2");

    @TempDir
    private Path classes;

    private final String beans =
            JavaExamples.of(PAGE).filter(code -> code.contains("@Bean")).collect(joining());

    @Test
    void eachExampleSelectsSecondInstance() throws Exception {
        runApplication(TENANTS + beans, context -> {
            Rollcall rollcall = context.getBean(Rollcall.class);
            DiscoveredService reports = rollcall.service("reports");
            reports.select(RequestContext.empty(), reports.instances().get(0)); // The first instance is now busy.

            assertThat(List.of("orders", "ledger", "search", "reports"))
                    .allSatisfy(service ->
                            assertThat(choosePorts(rollcall.service(service))).containsOnly(2));
        });
    }

    @Test
    void lazyTableCanUseRollcallWhileItIsCreated() throws Exception {
        String advice = "tenantShard(@Lazy Tenants table)";
        assertThat(PAGE).content(UTF_8).contains(advice);
        String table = "@Bean Tenants tenants(Rollcall rollcall) { rollcall.httpClient(); return tenant -> \"a\"; }\n";

        runApplication(
                table + beans.replace("tenantShard(Tenants table)", advice),
                context -> assertThat(
                                choosePorts(context.getBean(Rollcall.class).service("orders")))
                        .containsOnly(2));
    }

    @Test
    void strategyAvoidsInstanceWithLowWeight() throws Exception {
        runApplication(TENANTS + beans, context -> {
            LoadBalancer balancer = LoadBalancer.builder("reports")
                    .policy(context.getBean(Rollcall.class).service("reports").policy())
                    .randomness(Randomness.seeded(1))
                    .build();
            ServiceInstance.Builder instance = ServiceInstance.named("reports").host("127.0.0.1");
            balancer.update(List.of(
                    instance.port(1).weight(5).build(),
                    instance.port(2).weight(100).build()));

            assertThat(Stream.generate(balancer::choose).limit(1_000).filter(choice -> choice.port() == 1))
                    .hasSizeBetween(1, 50);
        });
    }

    @Test
    void filterRejectsOnlyUnknownTenantsOfShardedRoute() throws Exception {
        runApplication(TENANTS + beans, context -> {
            WebFilter filter = context.getBean(WebFilter.class);

            assertThat(isForwarded(filter, "/orders/7", "acme")).isTrue();
            assertThat(isForwarded(filter, "/actuator/health")).isTrue();
            assertThat(isForwarded(filter, "/orders/7")).isFalse();
            assertThat(isForwarded(filter, "/orders/7", "other")).isFalse();
            assertThat(isForwarded(filter, "/orders/7", "acme", "other")).isFalse();
        });
    }

    private static boolean isForwarded(WebFilter filter, String path, String... tenants) {
        MockServerWebExchange exchange =
                MockServerWebExchange.from(MockServerHttpRequest.get(path).header("x-tenant", tenants));
        return filter.filter(exchange, next -> Mono.empty())
                .thenReturn(true)
                .onErrorReturn(ResponseStatusException.class, false)
                .block();
    }

    private void runApplication(String code, ContextConsumer<AssertableApplicationContext> check) throws Exception {
        assertThat(DocumentationTest.EXAMPLES.errors(code, classes)).isEmpty();
        String yaml = YAML.matcher(Files.readString(PAGE))
                .results()
                .map(match -> match.group(1))
                .collect(joining());
        PropertySource<?> properties = new YamlPropertySourceLoader()
                .load("guide", new ByteArrayResource(yaml.getBytes(UTF_8)))
                .get(0);

        try (URLClassLoader loader =
                new URLClassLoader(new URL[] {classes.toUri().toURL()})) {
            new ApplicationContextRunner()
                    .withClassLoader(loader)
                    .withConfiguration(AutoConfigurations.of(RollcallAutoConfiguration.class))
                    .withUserConfiguration(loader.loadClass("Frame"))
                    .withInitializer(context ->
                            context.getEnvironment().getPropertySources().addFirst(properties))
                    .withPropertyValues("rollcall.registry=" + REGISTRY, "rollcall.discovery.lookup-timeout=1m")
                    .run(check);
        }
    }

    private static Stream<Integer> choosePorts(DiscoveredService service) {
        return Stream.generate(() -> service.choose(RequestContext.of("x-tenant", "acme")))
                .limit(20)
                .map(ServiceInstance::port);
    }
}
