package io.rollcall.spring.internal.startup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rollcall.testing.HttpInstance;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.commons.logging.impl.NoOpLog;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.cloud.autoconfigure.RefreshAutoConfiguration;
import org.springframework.cloud.client.DefaultServiceInstance;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.discovery.event.HeartbeatEvent;
import org.springframework.cloud.context.refresh.ContextRefresher;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.mock.env.MockEnvironment;

class ConfigServerFilterTest {
    private final List<String> warnings = new ArrayList<>();

    /** A server is named after its env, which the server "none" lacks. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            defaults.require.env=prod                                        | qa none prod | prod    | 0
            defaults.require[0].env.in=prod,ops                              | qa ops prod  | ops prod | 0
            defaults.require.env=prod                                        | qa none      | none    | 0
            instance.env=Prod                                                | qa none prod | prod    | 0
            instance.env=prod                                                | qa ops       | qa ops  | 1
            instance.env=prod defaults.require.env=qa                        | qa prod      | qa      | 0
            instance.env=${remote}                                           | qa prod      | qa prod | 0
            defaults.require.env=prod                                        | qa ops       | qa ops  | 1
            defaults.require.env=prod services.config-server.require.env=ops | prod ops     | ops     | 0
            defaults.require.env=prod services.configServer.require.any=true | qa prod      | qa prod | 0
            defaults.require.env=prod services.config-server.require.named=x | qa prod      | prod    | 0
            defaults.require.env=prod defaults.timeout=${remote}             | qa prod      | prod    | 0
            defaults.require.env=prod enabled=false                          | qa prod      | qa prod | 0
            defaults.require.version=2.x defaults.require.env.same-as=x-env  | qa none      | qa none | 0
            services.config-server.require.env=${remote}                     | qa prod      | qa prod | 0
            services.config-server.require.env=${remote:}                    | qa prod      | qa prod | 0
            defaults.require.env=                                            | qa prod      | qa prod | 0
            defaults.require.env.present=${remote:}                          | qa none      | qa none | 0
            defaults.require.env=prod enabled=${remote}                      | qa prod      | prod    | 0
            """)
    void selectsServersAndWarnsOnce(String settings, String listedServers, String selectedServers, int warningCount) {
        ConfigServerFilter filter = filter(settings);

        filter.selectServers(servers(listedServers));

        assertThat(filter.selectServers(servers(listedServers))).isEqualTo(servers(selectedServers));
        assertThat(warnings)
                .hasSize(warningCount)
                .allMatch(warning -> warning.contains("rollcall.services.config-server.require.env"));
    }

    @Test
    void restrictionOfConfigServerIsStrict() {
        ConfigServerFilter filter = filter("services.config-server.require.env=prod");

        assertThatThrownBy(() -> filter.selectServers(servers("qa none")))
                .hasMessageContainingAll("rollcall.services.config-server.require", "env prod", "Next:");
    }

    /** The application would start with this value, and would then keep another environment's configuration. */
    @Test
    void validBlankRestrictionStaysStrict() {
        ConfigServerFilter filter = filter("services.config-server.require.env.in=${missing:}");

        assertThatThrownBy(() -> filter.selectServers(servers("qa"))).hasMessageContaining("No instance");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            10.0.0.0/8            | 192.0.2.1 10.0.0.1 | 10.0.0.1
            10.0.0.0/8            | localhost 10.0.0.1 | 10.0.0.1
            127.0.0.0/8           | localhost 10.0.0.1 | localhost
            10.0.0.0/8,${remote}  | 192.0.2.1          | 192.0.2.1
            """)
    void skipsServersOutsideKnownNetworksAndWarnsOnce(String networks, String hosts, String selectedHost) {
        ConfigServerFilter filter = filter("allowed-networks=" + networks);
        List<ServiceInstance> servers = Stream.of(hosts.split(" "))
                .<ServiceInstance>map(host -> new DefaultServiceInstance(host, "config-server", host, 8888, false))
                .toList();

        filter.selectServers(servers);

        assertThat(filter.selectServers(servers))
                .extracting(ServiceInstance::getHost)
                .containsExactly(selectedHost);
        assertThat(warnings).singleElement().asString().contains("rollcall.allowed-networks");
    }

    /** The base file requires dev, and the config client makes its first lookup before the profile is active. */
    @ParameterizedTest
    @CsvSource({
        "defaults, spring.config.import=configserver:, spring.profiles.active=prod, other",
        "defaults, spring.config.import=configserver:, unused, prod",
        "services.configserver, spring.config.import=configserver:, spring.profiles.active=prod, other",
        "defaults, spring.profiles.active=prod, spring.config.import=configserver:, other",
        "defaults, spring.profiles.active=prod, spring.cloud.bootstrap.enabled=true, other"
    })
    void profileSelectsServerAtStartupAndAtRefresh(
            String policy, String fileSetting, String argument, String profileInCode, @TempDir Path folder)
            throws IOException {
        try (HttpInstance devServer = startServer("dev");
                HttpInstance prodServer = startServer("prod")) {
            Path file = Files.write(
                    folder.resolve("application.properties"),
                    List.of(
                            fileSetting,
                            "rollcall.registry=static:configserver=" + entry(devServer) + "," + entry(prodServer),
                            "rollcall.discovery.lookup-timeout=1m",
                            "spring.cloud.refresh.additional-property-sources-to-retain=systemEnvironment",
                            "rollcall." + policy + ".require.env=dev",
                            "#---",
                            "spring.config.activate.on-profile=prod",
                            "rollcall." + policy + ".require.env.in=prod,shared"));
            // The build disables the config client with an environment variable, which would win during a refresh.
            StandardEnvironment environment = new StandardEnvironment();
            environment.getPropertySources().addLast(new MapPropertySource("systemEnvironment", Map.of()));

            try (ConfigurableApplicationContext app = new SpringApplicationBuilder(Refreshable.class)
                    .environment(environment)
                    .web(WebApplicationType.NONE)
                    .profiles(profileInCode)
                    .run(
                            "--" + argument,
                            "--spring.cloud.config.discovery.enabled=true",
                            "--spring.config.location=" + file.toUri())) {
                assertThat(app.getEnvironment().getProperty("database")).isEqualTo("prod");
                int startupRequests = prodServer.requests().size();

                app.publishEvent(new HeartbeatEvent(this, 1));
                app.getBean(ContextRefresher.class).refresh();

                assertThat(prodServer.requests()).hasSizeGreaterThan(startupRequests);
                assertThat(devServer.requests()).isEmpty();
            }
        }
    }

    @ImportAutoConfiguration(RefreshAutoConfiguration.class)
    static class Refreshable {}

    private static HttpInstance startServer(String env) {
        return HttpInstance.start("configserver", env, exchange -> {
            exchange.getResponseHeaders().set("Content-Type", "application/json");
            HttpInstance.sendResponse(exchange, 200, """
                    {"name": "app", "propertySources": [{"name": "git", "source": {"database": "%s"}}]}
                    """.formatted(env));
        });
    }

    private static String entry(HttpInstance server) {
        var instance = server.instance().build();
        return instance.host() + ":" + instance.port() + "?env=" + instance.id();
    }

    private ConfigServerFilter filter(String settings) {
        MockEnvironment environment = new MockEnvironment();
        TestPropertyValues.of(Stream.of(settings.split(" ")).map("rollcall."::concat))
                .applyTo(environment);
        return new ConfigServerFilter("config-server", Binder.get(environment), BindHandler.DEFAULT, new NoOpLog() {
            @Override
            public void warn(Object message) {
                warnings.add(message.toString());
            }
        });
    }

    private static List<ServiceInstance> servers(String environments) {
        return Stream.of(environments.split(" "))
                .<ServiceInstance>map(env -> new DefaultServiceInstance(
                        env,
                        "config-server",
                        "10.0.0.1",
                        8888,
                        false,
                        env.equals("none") ? Map.of() : Map.of("env", env)))
                .toList();
    }
}
