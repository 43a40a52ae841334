package com.example;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.Rollcall;
import io.rollcall.mock.MockRegistry;
import io.rollcall.mock.instance.RegisteredInstance;
import io.rollcall.mock.instance.RegisteredStatus;
import io.rollcall.mock.request.Operation;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

/** Runs the applications of docs/guides/production-without-spring.md as processes. */
@ParameterizedClass
@EnumSource(Framework.class)
class DeploymentTest {
    private static final Duration TTL = Duration.ofSeconds(6);
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    private final Framework framework;
    private final List<UserServer> users;
    private final List<Process> processes = new ArrayList<>();

    @AutoClose
    private final MockRegistry registry = MockRegistry.builder().ttl(TTL).start();

    @AutoClose
    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    private record Application(Process process, int port) {}

    DeploymentTest(Framework framework) throws IOException {
        this.framework = framework;
        this.users = List.of(new UserServer(registry), new UserServer(registry), new UserServer(registry));
    }

    @AfterEach
    void stop() {
        users.forEach(UserServer::close);
        processes.forEach(process -> process.destroyForcibly().onExit().join());
    }

    @Test
    void losesNoPostInRollingDeployment() throws Exception {
        List<Application> oldApplications = List.of(start(), start());
        try (Rollcall caller = Rollcall.connect(registry.uri());
                Load load = new Load(number -> pay(caller, "order " + number))) {
            for (Application old : oldApplications) {
                start();
                load.awaitMoreCalls(100);

                old.process().destroy(); // SIGTERM

                assertThat(old.process().waitFor(TIMEOUT)).isTrue();
                assertThat(registry.instances("order-service")).noneMatch(instance -> instance.port() == old.port());
            }
            load.awaitMoreCalls(100);
            assertThat(load.stop()).isEmpty();
        }
    }

    private static void pay(Rollcall caller, String order) throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://order-service/payments"))
                .header("Content-Type", "text/plain")
                .POST(BodyPublishers.ofString(order))
                .timeout(TIMEOUT)
                .build();
        assertThat(caller.javaHttpClient().send(request, BodyHandlers.ofString()).body())
                .isEqualTo("paid " + order);
    }

    @Test
    void failsNoGetIfOneInstanceDiesAndAnotherReturns503() throws Exception {
        Application application = start();
        try (Load load = new Load(number -> checkOrder(application, number % 2 == 0 ? "" : "/reactive"))) {
            load.awaitMoreCalls(500);

            users.get(0).close();
            users.get(1).setStatus(503);

            load.awaitMoreCalls(2_000);
            assertThat(load.stop()).isEmpty();
        }
        assertThat(get(application, framework.metricsPath).join().body())
                .contains("rollcall_client_calls_seconds_count", "rollcall_loadbalancer_");
    }

    @Test
    void staysReadyWhileRegistryIsDown() throws Exception {
        Application application = start();
        checkOrder(application, "");

        registry.stop();

        await().during(TTL.multipliedBy(2)).atMost(TTL.multipliedBy(3)).until(() -> isReady(application));
        checkOrder(application, "/reactive");
    }

    @Test
    void slowLookupDoesNotBlockEventLoop() throws Exception {
        Application application = start();
        registry.faults().on(Operation.INSTANCES, Operation.EVENTS).hang().untilCleared();

        CompletableFuture<?> order = get(application, "/orders/reactive");

        await().during(Duration.ofSeconds(1)).until(() -> isReady(application));
        assertThat(order).isNotDone();
        registry.faults().clear();
    }

    /** Starts an application, and checks that its port is open as soon as the registry lists it as UP. */
    private Application start() throws IOException {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(List.of("-XX:TieredStopAtLevel=1", "-Xmx256m", "-Drollcall.registry=" + registry.uri()));
        framework.properties.forEach(property -> command.add("-D" + property));
        command.addAll(List.of("-jar", framework.jar));
        List<Integer> oldPorts = registry.instances("order-service").stream()
                .map(RegisteredInstance::port)
                .toList();
        Process process = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(Path.of("target", framework + ".log").toFile()))
                .start();
        processes.add(process);

        RegisteredInstance instance = await().until(
                        () -> registry.instances("order-service").stream()
                                .filter(one -> one.status() == RegisteredStatus.UP && !oldPorts.contains(one.port()))
                                .findFirst(),
                        Optional::isPresent)
                .orElseThrow();
        Application application = new Application(process, instance.port());
        assertThat(get(application, framework.readinessPath)).succeedsWithin(TIMEOUT);
        assertThat(instance.metadata()).containsEntry("version", "1.4.0").containsEntry("env", "prod");
        await().until(() -> isReady(application));
        return application;
    }

    private boolean isReady(Application application) {
        return get(application, framework.readinessPath).join().statusCode() == 200;
    }

    private void checkOrder(Application application, String pathSuffix) {
        assertThat(get(application, "/orders" + pathSuffix).join().body()).isEqualTo("Ada");
    }

    private CompletableFuture<HttpResponse<String>> get(Application application, String path) {
        URI url = URI.create("http://127.0.0.1:" + application.port() + path);
        return http.sendAsync(HttpRequest.newBuilder(url).timeout(TIMEOUT).build(), BodyHandlers.ofString());
    }

    private static ConditionFactory await() {
        return Awaitility.await().pollInterval(Duration.ofMillis(20)).atMost(TIMEOUT);
    }
}
