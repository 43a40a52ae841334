package io.rollcall.spring;

import static org.awaitility.Awaitility.await;

import io.rollcall.testing.process.ChildProcess;
import java.io.PrintStream;
import java.time.Duration;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.WebApplicationType;
import org.springframework.context.annotation.Import;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.RestController;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/**
 * A web application in a separate process that responds with its type: {@code SERVLET} or {@code REACTIVE}. A request
 * for {@code /long} prints {@link #LONG_REQUEST_STARTED} when it starts. That request completes some time after the
 * application has drained and deregistered.
 */
@SpringBootConfiguration(proxyBeanMethods = false)
@Import(SmallApplication.class)
@RestController
class DrainedApplication {
    static final String LONG_REQUEST_STARTED = "long request";

    private static final PrintStream OUT = System.out;
    private static final Duration RESPONSE_DELAY = Duration.ofMillis(500);

    private final RollcallRegistration registration;
    private final WebApplicationType kind;

    DrainedApplication(
            RollcallRegistration registration, @Value("${spring.main.web-application-type}") WebApplicationType kind) {
        this.registration = registration;
        this.kind = kind;
    }

    static ChildProcess start(WebApplicationType kind, String service, String registry) {
        return ChildProcess.start(
                DrainedApplication.class,
                "--spring.main.web-application-type=" + kind,
                "--spring.application.name=" + service,
                "--rollcall.registry=" + registry,
                "--rollcall.instance.host=127.0.0.1",
                "--server.address=127.0.0.1",
                "--server.port=0");
    }

    /** Runs until it is terminated. */
    public static void main(String[] args) {
        SpringApplication.run(DrainedApplication.class, args);
    }

    @RequestMapping("/short")
    String shortRequest() {
        return kind.name();
    }

    /** Blocks the request thread, unless that thread is an event loop. */
    @GetMapping("/long")
    Mono<String> longRequest() {
        Mono<String> response = Mono.fromSupplier(this::respondAfterDeregistration);
        return kind == WebApplicationType.SERVLET ? response : response.subscribeOn(Schedulers.boundedElastic());
    }

    private String respondAfterDeregistration() {
        OUT.println(LONG_REQUEST_STARTED);
        await().forever().during(RESPONSE_DELAY).until(() -> !registration.isRunning());
        return kind.name();
    }
}
