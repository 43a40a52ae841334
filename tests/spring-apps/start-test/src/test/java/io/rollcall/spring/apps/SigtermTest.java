package io.rollcall.spring.apps;

import static io.rollcall.testing.process.TestTimeouts.AWAIT_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rollcall.Rollcall;
import io.rollcall.mock.MockRegistry;
import io.rollcall.model.InstanceStatus;
import io.rollcall.testing.LongTimeouts;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import okhttp3.Request;
import okhttp3.RequestBody;
import okhttp3.Response;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Sends SIGTERM to an application with a scheduler and two names, while a caller sends POST requests to both. */
class SigtermTest {
    private static final List<String> NAMES = List.of("orders", "reminders");
    private static final int LATE_CALLS = 20;

    @AutoClose
    private final MockRegistry registry =
            MockRegistry.builder().ttl(Duration.ofHours(1)).start();

    @AutoClose
    private final Rollcall caller = LongTimeouts.connect(registry.uri());

    @ParameterizedTest(name = "{0}")
    @ValueSource(strings = {"boot-3.5-cloud", "boot-4.1"})
    void failsNoCallToEitherName(String module) throws IOException {
        terminateUnderTraffic(module);
    }

    @ParameterizedTest(name = "lazy initialization: {0}")
    @ValueSource(booleans = {false, true})
    @Tag("slow")
    void failsNoCallWithAotGeneratedCode(boolean lazy) throws IOException {
        terminateUnderTraffic(
                "boot-4.1-cloud", "-Dspring.aot.enabled=true", "-Dspring.main.lazy-initialization=" + lazy);
    }

    private void terminateUnderTraffic(String module, String... extraOptions) throws IOException {
        List<String> options = new ArrayList<>(List.of(extraOptions));
        options.add("-Dspring.profiles.active=reminders");
        options.add("-Drollcall.instance.host=127.0.0.1");
        options.add("-Drollcall.drain-delay=10s");
        try (AppProcess app = AppProcess.start(module, "orders", registry, options.toArray(String[]::new))) {
            app.awaitRegistered();
            NAMES.forEach(name -> caller.service(name).awaitInstances(1, AWAIT_TIMEOUT));
            callUntil(() -> areBothNames(InstanceStatus.UP));

            app.terminate();
            callUntil(() -> areBothNames(InstanceStatus.DRAINING));
            // The draining instance gets all calls until its successor registers.
            for (int i = 0; i < LATE_CALLS; i++) {
                callBothNames();
            }
            NAMES.forEach(name -> registry.upstream(name).start());
            callUntil(() -> !app.isRunning());

            assertThat(NAMES)
                    .allSatisfy(name -> assertThat(registry.instances(name)).hasSize(1));
            assertThat(app.lines()).noneMatch(line -> line.contains("ERROR"));
        }
    }

    private boolean areBothNames(InstanceStatus status) {
        return NAMES.stream()
                .flatMap(name -> caller.service(name).snapshot().instances().stream())
                .allMatch(instance -> instance.status() == status);
    }

    private void callUntil(BooleanSupplier condition) {
        await().pollInterval(Duration.ofMillis(10)).until(() -> {
            callBothNames();
            return condition.getAsBoolean();
        });
    }

    private void callBothNames() throws IOException {
        for (String name : NAMES) {
            Request request = new Request.Builder()
                    .url("http://" + name + "/reminders")
                    .post(RequestBody.create("order 7", null))
                    .build();
            try (Response response = caller.httpClient().newCall(request).execute()) {
                assertThat(response.code()).as(name).isEqualTo(200);
            }
        }
    }
}
