package io.rollcall.spring.apps;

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

/** Runs the steps of docs/guides/migrating.md with real servers, while all applications call each other. */
@Tag("slow")
class EurekaToConsulTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final int SIZE = 3;

    private final EurekaProcess eurekaServer = EurekaProcess.start();
    private final ConsulAgent consulAgent = ConsulAgent.inMemory();
    private final TcpProxy wayToEureka = TcpProxy.to(eurekaServer.uri());
    private final String eureka =
            URI.create("eureka://127.0.0.1:" + wayToEureka.address().getPort()) + "?poll=1s&ttl=10s";
    private final String consul = consulAgent.uri("").toString();

    private final List<Application> fleet = new ArrayList<>();
    private final AtomicInteger started = new AtomicInteger();
    private final AtomicInteger calls = new AtomicInteger();
    private final List<String> failures = new CopyOnWriteArrayList<>();

    @AfterEach
    void stop() {
        fleet.forEach(Application::close);
        wayToEureka.close();
        consulAgent.close();
        eurekaServer.close();
    }

    @Test
    void migratesFromEurekaToConsulWithoutFailedCalls() {
        for (int i = 0; i < SIZE; i++) {
            fleet.add(new Application(Rollcall.builder().registry(eureka)));
        }

        deployAll(
                () -> Rollcall.builder().registry(eureka).alsoRegisterIn(consul).alsoDiscoverFrom(consul));
        assertThat(consulAgent.get("/v1/health/service/orders?passing")).hasSize(SIZE);

        deployAll(() -> Rollcall.builder().registry(consul).alsoRegisterIn(eureka));
        assertThat(fleet)
                .noneSatisfy(one -> assertThat(one.rollcall.discoveryRegistries())
                        .asString()
                        .contains("eureka"));

        deployAll(() -> Rollcall.builder().registry(consul));
        wayToEureka.refuse();
        awaitCalls(100);

        assertThat(fleet).allSatisfy(one -> assertThat(one.known()).isEqualTo(SIZE));
        System.out.printf("from Eureka to Consul: %d calls, %d failed%n", calls.get(), failures.size());
        assertThat(failures).as("of %d calls", calls.get()).isEmpty();
    }

    /** Performs a rolling deployment: each new instance is up before the old instance stops. */
    private void deployAll(Supplier<RollcallBuilder> configured) {
        for (int i = 0; i < SIZE; i++) {
            Application next = new Application(configured.get());
            fleet.set(i, next).close();
        }
        awaitCalls(50);
    }

    private void awaitCalls(int more) {
        int before = calls.get();
        await().atMost(PATIENCE).until(() -> calls.get() > before + more);
    }

    /** An instance of the orders service that calls its own service 50 times per second. */
    private final class Application implements AutoCloseable {
        private final HttpInstance server = HttpInstance.start("orders", "o-" + started.incrementAndGet());
        private final ScheduledExecutorService caller = Executors.newSingleThreadScheduledExecutor();
        private final Rollcall rollcall;

        Application(RollcallBuilder configured) {
            // The drain delay is longer than Eureka's callers need to see the change.
            rollcall = configured.drainDelay(Duration.ofSeconds(3)).build();
            rollcall.register(server.instance().build()).awaitUp(PATIENCE);
            rollcall.service("orders").awaitInstances(1, PATIENCE);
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

        int known() {
            return rollcall.service("orders").instances().size();
        }

        /** Keeps serving and calling until the instance has deregistered. */
        @Override
        public void close() {
            rollcall.registrations().forEach(Registration::close);
            caller.shutdown();
            await().atMost(PATIENCE).until(caller::isTerminated);
            rollcall.close();
            server.close();
        }
    }
}
