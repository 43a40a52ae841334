package io.rollcall.spring.apps;

import static io.rollcall.testing.process.TestTimeouts.AWAIT_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rollcall.Rollcall;
import io.rollcall.RollcallBuilder;
import io.rollcall.mock.net.TcpProxy;
import io.rollcall.registration.Registration;
import io.rollcall.testing.HttpInstance;
import io.rollcall.testing.process.ConsulAgent;
import io.rollcall.testing.process.EurekaProcess;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import okhttp3.Request;
import okhttp3.Response;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs the steps of docs/guides/changing-the-registry.md with real servers, while all applications make calls. */
@Tag("slow")
class EurekaToConsulTest {
    private static final int FLEET_SIZE = 3;

    private final EurekaProcess eurekaServer = EurekaProcess.start();
    private final ConsulAgent consulAgent = ConsulAgent.inMemory();
    private final TcpProxy eurekaProxy = TcpProxy.to(eurekaServer.uri());
    private final String eurekaUrl =
            URI.create("eureka://127.0.0.1:" + eurekaProxy.address().getPort()) + "?poll=1s&ttl=10s";
    private final String consulUrl = consulAgent.uri("").toString();

    private final List<Application> fleet = new ArrayList<>();
    private final AtomicInteger appCounter = new AtomicInteger();
    private final AtomicInteger calls = new AtomicInteger();
    private final List<String> failures = new CopyOnWriteArrayList<>();

    @AfterEach
    void stop() {
        fleet.forEach(Application::close);
        eurekaProxy.close();
        consulAgent.close();
        eurekaServer.close();
    }

    @Test
    void migratesFromEurekaToConsulWithoutFailedCalls() {
        for (int i = 0; i < FLEET_SIZE; i++) {
            fleet.add(new Application(Rollcall.builder().registry(eurekaUrl)));
        }

        deployAll(() ->
                Rollcall.builder().registry(eurekaUrl).alsoRegisterIn(consulUrl).alsoDiscoverFrom(consulUrl));
        assertThat(consulAgent.get("/v1/health/service/orders?passing")).hasSize(FLEET_SIZE);

        deployAll(() -> Rollcall.builder().registry(consulUrl).alsoRegisterIn(eurekaUrl));
        assertThat(fleet)
                .noneSatisfy(app -> assertThat(app.rollcall.discoveryRegistries())
                        .asString()
                        .contains("eureka"));

        deployAll(() -> Rollcall.builder().registry(consulUrl));
        eurekaProxy.refuse();
        awaitCalls(100);

        assertThat(fleet).allSatisfy(app -> assertThat(app.countInstances()).isEqualTo(FLEET_SIZE));
        System.out.printf("from Eureka to Consul: %d calls, %d failed%n", calls.get(), failures.size());
        assertThat(failures).as("of %d calls", calls.get()).isEmpty();
    }

    /** Performs a rolling deployment: each new instance is up before the old instance stops. */
    private void deployAll(Supplier<RollcallBuilder> builder) {
        for (int i = 0; i < FLEET_SIZE; i++) {
            Application replacement = new Application(builder.get());
            fleet.set(i, replacement).close();
        }
        awaitCalls(50);
    }

    private void awaitCalls(int count) {
        int initialCalls = calls.get();
        await().until(() -> calls.get() > initialCalls + count);
    }

    /** An instance of the orders service that calls its own service 50 times per second. */
    private final class Application implements AutoCloseable {
        private final HttpInstance server = HttpInstance.start("orders", "o-" + appCounter.incrementAndGet());
        private final ScheduledExecutorService caller = Executors.newSingleThreadScheduledExecutor();
        private final Rollcall rollcall;

        Application(RollcallBuilder builder) {
            // The drain delay is longer than Eureka's callers need to see the change.
            rollcall = builder.drainDelay(Duration.ofSeconds(3)).build();
            rollcall.register(server.instance().build()).awaitUp(AWAIT_TIMEOUT);
            rollcall.service("orders").awaitInstances(1, AWAIT_TIMEOUT);
            caller.scheduleAtFixedRate(this::call, 0, 20, TimeUnit.MILLISECONDS);
        }

        private void call() {
            calls.incrementAndGet();
            Request request = new Request.Builder().url("http://orders/").build();
            try (Response response = rollcall.httpClient().newCall(request).execute()) {
                if (!response.isSuccessful()) {
                    failures.add(response.toString());
                }
            } catch (IOException | RuntimeException e) {
                failures.add(e.toString());
            }
        }

        int countInstances() {
            return rollcall.service("orders").instances().size();
        }

        /** Keeps serving and calling until the instance has deregistered. */
        @Override
        public void close() {
            rollcall.registrations().forEach(Registration::close);
            caller.shutdown();
            await().until(caller::isTerminated);
            rollcall.close();
            server.close();
        }
    }
}
