package io.rollcall.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import io.rollcall.Rollcall;
import io.rollcall.mock.MockRegistry;
import io.rollcall.model.InstanceStatus;
import io.rollcall.model.ServiceInstance;
import io.rollcall.registration.Registration;
import io.rollcall.spring.testing.Fleet;
import io.rollcall.testing.LongTimeouts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.boot.ApplicationArguments;
import org.springframework.boot.ApplicationRunner;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.cloud.openfeign.EnableFeignClients;
import org.springframework.cloud.openfeign.FeignClient;
import org.springframework.context.ApplicationContext;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.Lazy;
import org.springframework.context.event.ContextRefreshedEvent;
import org.springframework.context.event.EventListener;
import org.springframework.web.bind.annotation.GetMapping;

/** Fails the startup of an application with Feign and two names at each stage, with and without Rollcall. */
@Tag("slow")
@Isolated("reads what the process prints")
@ExtendWith(OutputCaptureExtension.class)
class FailedStartupTest {
    /** The delay is below Spring's timeout for a shutdown phase, so nothing cuts a wait short. */
    private static final Duration DRAIN_DELAY = Duration.ofSeconds(25);

    private static final Pattern BLAMED_BEAN = Pattern.compile("(?:creating bean with name|start bean) '([^']+)'");

    enum Stage {
        CONSTRUCTOR,
        PORT_IN_USE,
        LIFECYCLE_BEAN,
        REFRESH_LISTENER,
        RUNNER,
        EXIT_IN_RUNNER
    }

    private record Outcome(String error, List<String> blamedBeans, boolean hasWaited) {}

    @AutoClose
    private final MockRegistry registry = Fleet.registry();

    static Stream<Arguments> failures() {
        return Stream.of(Stage.values())
                .flatMap(stage -> Stream.of(Arguments.of(stage, false), Arguments.of(stage, true)));
    }

    @ParameterizedTest(name = "{0}, lazy initialization: {1}")
    @MethodSource("failures")
    void failsAsWithoutRollcall(Stage stage, boolean lazy, CapturedOutput output) throws IOException {
        try (ServerSocket otherServer = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1"))) {
            String port = "server.port=" + (stage == Stage.PORT_IN_USE ? otherServer.getLocalPort() : 0);
            String initialization = "spring.main.lazy-initialization=" + lazy;
            Outcome control = failStartup(stage, output, port, initialization, "rollcall.enabled=false");

            Outcome outcome = failStartup(stage, output, port, initialization);

            assertThat(outcome).isEqualTo(control);
            assertThat(registry.requests()).isNotEmpty();
            assertThat(registry.instances()).isEmpty();
        }
    }

    private Outcome failStartup(Stage stage, CapturedOutput output, String... properties) {
        Script script = new Script(stage);
        int logOffset = output.length();
        SpringApplicationBuilder application = new SpringApplicationBuilder(Application.class)
                .web(WebApplicationType.SERVLET)
                .properties(LongTimeouts.properties(
                        registry.uri(),
                        "spring.application.name=orders",
                        "spring.main.banner-mode=off",
                        "spring.cloud.gateway.server.webflux.enabled=false",
                        "server.address=127.0.0.1",
                        "rollcall.instance.host=127.0.0.1",
                        "rollcall.drain-delay=" + DRAIN_DELAY))
                .properties(properties)
                .initializers(context -> context.getBeanFactory().registerSingleton("script", script));

        Throwable failure = catchThrowable(application::run);

        assertThat(script.lastStage).isEqualTo(stage == Stage.PORT_IN_USE ? Stage.CONSTRUCTOR : stage);
        return new Outcome(
                String.valueOf(failure),
                BLAMED_BEAN
                        .matcher(output.getAll().substring(logOffset))
                        .results()
                        .map(match -> match.group(1))
                        .distinct()
                        .toList(),
                System.nanoTime() - script.lastStageNanos >= DRAIN_DELAY.toNanos());
    }

    /** Decides at which stage the startup ends, and records how far the startup came. */
    static class Script {
        private final Stage failingStage;
        private Stage lastStage;
        private long lastStageNanos;

        Script(Stage failingStage) {
            this.failingStage = failingStage;
        }

        void enterStage(Stage stage, ApplicationContext context) {
            // An application that has not reached its registry would never wait.
            context.getBeanProvider(Rollcall.class)
                    .ifAvailable(rollcall -> await().until(() -> rollcall.registrations().stream()
                            .allMatch(registration -> registration.state() == Registration.State.REGISTERED)));
            lastStage = stage;
            lastStageNanos = System.nanoTime();
            if (stage == failingStage && stage == Stage.EXIT_IN_RUNNER) {
                SpringApplication.exit(context);
            } else if (stage == failingStage) {
                throw new IllegalStateException("the price list is missing");
            }
        }
    }

    @FeignClient("users")
    interface Users {
        @GetMapping("/users")
        String list();
    }

    @EnableAutoConfiguration
    @EnableFeignClients(clients = Users.class)
    @Import(Prices.class)
    static class Application {}

    @Lazy(false)
    static class Prices implements SmartLifecycle, ApplicationRunner {
        private final Script script;
        private final ApplicationContext context;
        private volatile boolean running;

        Prices(Script script, ApplicationContext context) {
            this.script = script;
            this.context = context;
            context.getBean(Users.class); // Feign creates a child context.
            context.getBeanProvider(Rollcall.class)
                    .ifAvailable(rollcall -> rollcall.register(ServiceInstance.named("prices")
                            .host("127.0.0.1")
                            .port(9090)
                            .status(InstanceStatus.STARTING)
                            .build()));
            script.enterStage(Stage.CONSTRUCTOR, context);
        }

        @Override
        public void start() {
            script.enterStage(Stage.LIFECYCLE_BEAN, context);
            running = true;
        }

        @EventListener
        void onRefresh(ContextRefreshedEvent event) {
            if (event.getApplicationContext() == context) {
                script.enterStage(Stage.REFRESH_LISTENER, context);
            }
        }

        @Override
        public void run(ApplicationArguments arguments) {
            script.enterStage(Stage.RUNNER, context);
            script.enterStage(Stage.EXIT_IN_RUNNER, context);
        }

        @Override
        public void stop() {
            running = false;
        }

        @Override
        public boolean isRunning() {
            return running;
        }
    }
}
