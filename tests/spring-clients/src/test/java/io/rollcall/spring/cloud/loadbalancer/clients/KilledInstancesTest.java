package io.rollcall.spring.cloud.loadbalancer.clients;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rollcall.testing.ChildInstance;
import io.rollcall.testing.process.ChildProcess;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.util.ClassUtils;

/** All Spring clients constantly call four processes. One process is killed, one is stopped and one is drained. */
@ExtendWith(BalancedApps.Resolver.class)
class KilledInstancesTest {
    static final String SERVICE = "users-in-processes";

    private static final Duration PROCESS_TIMEOUT = Duration.ofMinutes(3);
    private static final int INSTANCES = 4;
    /** The minimum time and the minimum number of calls per client between two events. */
    private static final Duration MIN_PHASE_DURATION = Duration.ofSeconds(2);

    private static final int CALLS = 50;
    /** The pause between two calls, which keeps a client from using all CPU time. */
    private static final Duration CALL_INTERVAL = Duration.ofMillis(10);

    /**
     * Spring Boot 3.5, which also runs this test, has no HTTP interface groups. With that version, Tomcat serves
     * WebFlux here. Tomcat cannot read a request twice, so a gateway cannot retry.
     */
    private static final Set<ClientKind> KINDS =
            ClassUtils.isPresent("org.springframework.web.service.registry.HttpServiceGroup", null)
                    ? EnumSet.allOf(ClientKind.class)
                    : EnumSet.complementOf(EnumSet.of(
                            ClientKind.HTTP_EXCHANGE, ClientKind.REACTIVE_HTTP_EXCHANGE, ClientKind.GATEWAY));

    private final BalancedApps apps;

    KilledInstancesTest(BalancedApps apps) {
        this.apps = apps;
    }

    @Test
    void noCallFails() {
        List<ChildProcess> instances = startInstances();
        List<Caller> callers = new ArrayList<>();
        for (ClientKind kind : KINDS) {
            callers.add(new Caller(kind.name(), apps.client(kind)));
        }
        apps.rollcallClients().forEach((name, client) -> callers.add(new Caller(name, client)));
        try {
            callers.forEach(Caller::start);
            await().atMost(PROCESS_TIMEOUT)
                    .untilAsserted(
                            () -> assertThat(callers).allMatch(caller -> caller.responseCounts.size() == INSTANCES));
            awaitMoreCalls(callers);
            instances.get(0).kill();
            awaitMoreCalls(callers);
            instances.get(1).terminate();
            instances.get(1).awaitExit();
            awaitMoreCalls(callers);
            apps.registry().drain(SERVICE, "u-3", true);
            awaitMoreCalls(callers);
        } finally {
            callers.forEach(Caller::stop);
            callers.forEach(Caller::join);
            instances.forEach(ChildProcess::close);
        }

        assertThat(callers.stream().collect(Collectors.toMap(Caller::name, Caller::failures)))
                .allSatisfy((name, failures) -> assertThat(failures).as(name).isEmpty());
    }

    private List<ChildProcess> startInstances() {
        List<ChildProcess> instances = new ArrayList<>();
        for (int i = 1; i <= INSTANCES; i++) {
            instances.add(ChildProcess.start(
                    ChildInstance.class, apps.registry().uri().toString(), SERVICE, "u-" + i));
        }
        instances.forEach(ChildProcess::awaitReady);
        for (ClientKind kind : KINDS) {
            apps.rollcall(kind).service(SERVICE).awaitInstances(INSTANCES, PROCESS_TIMEOUT);
        }
        return instances;
    }

    private static void awaitMoreCalls(List<Caller> callers) {
        Map<Caller, Integer> initialCalls = callers.stream().collect(Collectors.toMap(caller -> caller, Caller::calls));
        await().pollDelay(MIN_PHASE_DURATION)
                .atMost(PROCESS_TIMEOUT)
                .until(() -> callers.stream()
                        .allMatch(caller -> caller.calls() >= initialCalls.getOrDefault(caller, 0) + CALLS));
    }

    /** Makes consecutive calls on its own thread. */
    private static final class Caller {
        private final Thread thread = new Thread(this::run);
        private final String name;
        private final TestedClient client;
        private final Map<String, Integer> responseCounts = new ConcurrentHashMap<>();
        private final List<String> failures = new CopyOnWriteArrayList<>();
        private final CountDownLatch stopped = new CountDownLatch(1);
        private volatile int calls;

        Caller(String name, TestedClient client) {
            this.name = name;
            this.client = client;
            thread.setDaemon(true);
        }

        String name() {
            return name;
        }

        List<String> failures() {
            return failures;
        }

        int calls() {
            return calls;
        }

        @Override
        public String toString() {
            return name + ": " + responseCounts + ", "
                    + failures.stream().distinct().toList();
        }

        void start() {
            thread.start();
        }

        void join() {
            try {
                thread.join();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }

        @SuppressWarnings("NonAtomicVolatileUpdate") // Only the caller's thread writes.
        private void run() {
            try {
                while (!stopped.await(CALL_INTERVAL.toMillis(), TimeUnit.MILLISECONDS)) {
                    call();
                    calls++;
                }
            } catch (InterruptedException e) {
                failures.add(e.toString());
            }
        }

        private void call() {
            try {
                Reply reply = client.get(SERVICE);
                if (reply.status() == 200) {
                    responseCounts.merge(reply.body(), 1, Integer::sum);
                } else {
                    failures.add(reply.toString());
                }
            } catch (Exception | LinkageError e) {
                failures.add(e.toString());
            }
        }

        void stop() {
            stopped.countDown();
        }
    }
}
