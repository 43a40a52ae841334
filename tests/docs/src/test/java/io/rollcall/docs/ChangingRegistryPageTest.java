package io.rollcall.docs;

import static io.rollcall.testing.process.TestTimeouts.AWAIT_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rollcall.Rollcall;
import io.rollcall.cli.Main;
import io.rollcall.model.ServiceInstance;
import io.rollcall.testing.process.ChildProcess;
import io.rollcall.testing.process.ConsulAgent;
import io.rollcall.testing.process.EurekaProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs the commands of docs/guides/changing-the-registry.md with a Eureka server that registers itself. */
@Tag("slow")
class ChangingRegistryPageTest {
    private static final Path PAGE = Path.of("../../docs/guides/changing-the-registry.md");

    /** Eureka can serve an outdated response for three minutes. */
    private static final Duration CACHE_TIMEOUT = Duration.ofMinutes(5);

    @AutoClose
    private final ConsulAgent consul = ConsulAgent.inMemory();

    @AutoClose
    private final EurekaProcess eureka = EurekaProcess.startSelfRegistered("eureka-server");

    private final String consulUrl = "consul://" + consul.uri().getAuthority();
    private final String eurekaUrl = "eureka://" + eureka.uri().getAuthority();

    @Test
    void checksPassOnlyWhenTheirRoundIsComplete() throws IOException {
        String[] compare = findArguments("compare");
        String[] services = findArguments("services");
        String emptyList = find("grep -F '(.*)'");

        try (Rollcall application =
                Rollcall.builder().registry(eurekaUrl).drainDelay(Duration.ZERO).build()) {
            application.register(orderService()).awaitUp(AWAIT_TIMEOUT);
            awaitOutput(new String[] {"services", "--registry", eurekaUrl}, "eureka-server", "order-service");
            assertThat(run(compare).status()).as("before round 1").isEqualTo(1);

            try (Rollcall inConsul = Rollcall.builder()
                    .registry(consulUrl)
                    .drainDelay(Duration.ZERO)
                    .build()) {
                inConsul.register(orderService()).awaitUp(AWAIT_TIMEOUT);
                await().atMost(CACHE_TIMEOUT).until(() -> run(compare).status() == 0);
                assertThat(outputOf(services)).as("before round 3").doesNotContain(emptyList);
            }
        }
        awaitOutput(services, emptyList);
    }

    private static ServiceInstance orderService() {
        return ServiceInstance.named("order-service")
                .host("127.0.0.1")
                .port(8080)
                .build();
    }

    private static void awaitOutput(String[] arguments, String... parts) {
        await().atMost(CACHE_TIMEOUT)
                .pollInterval(Duration.ofSeconds(1))
                .untilAsserted(() -> assertThat(outputOf(arguments)).contains(parts));
    }

    private static String outputOf(String[] arguments) {
        Result result = run(arguments);
        assertThat(result.status()).as(result.output()).isZero();
        return result.output();
    }

    private record Result(int status, String output) {}

    private static Result run(String[] arguments) {
        try (ChildProcess command = ChildProcess.start(Main.class, arguments)) {
            return new Result(command.awaitExit(), String.join("\n", command.lines()));
        }
    }

    /** Returns the arguments of a command on the page, with the addresses of the test's servers. */
    private String[] findArguments(String command) throws IOException {
        return find("(?m)^rollcall (" + command + " [^|\n]*)")
                .replace("eureka://10.0.0.5:8761", eurekaUrl)
                .replace("consul://127.0.0.1:8500", consulUrl)
                .split(" +");
    }

    private static String find(String regex) throws IOException {
        Matcher matcher = Pattern.compile(regex).matcher(Files.readString(PAGE));
        assertThat(matcher.find()).as("a match for %s", regex).isTrue();
        return matcher.group(1);
    }
}
