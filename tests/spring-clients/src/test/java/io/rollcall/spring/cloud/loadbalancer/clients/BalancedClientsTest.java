package io.rollcall.spring.cloud.loadbalancer.clients;

import static io.rollcall.testing.process.TestTimeouts.AWAIT_TIMEOUT;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpExchange;
import io.rollcall.call.Deadline;
import io.rollcall.event.CallAttemptEvent;
import io.rollcall.http.RollcallHeaders;
import io.rollcall.loadbalancer.policy.ServicePolicy;
import io.rollcall.loadbalancer.route.RequestMatch;
import io.rollcall.loadbalancer.route.Route;
import io.rollcall.loadbalancer.route.Subset;
import io.rollcall.model.Outcome;
import io.rollcall.model.RequestContext;
import io.rollcall.spring.testing.Fleet;
import io.rollcall.testing.HttpInstance;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.EnumSource.Mode;

/** Tests the behavior that all kinds of Spring clients share. */
@ExtendWith(BalancedApps.Resolver.class)
class BalancedClientsTest {
    private static final Duration LOAD_REPORT_TTL = Duration.ofSeconds(1);

    private static final AtomicInteger SERVICE_COUNTER = new AtomicInteger();

    private final BalancedApps apps;
    private final List<Fleet> fleets = new ArrayList<>();

    BalancedClientsTest(BalancedApps apps) {
        this.apps = apps;
    }

    @AfterEach
    void stopFleets() {
        fleets.forEach(Fleet::close);
    }

    @ParameterizedTest
    @EnumSource
    void retriesRefusedConnectionOnAnotherInstance(ClientKind kind) throws Exception {
        Fleet users = startFleet(kind, "1.0.0", "1.0.0", "1.0.0");
        users.kill(1);

        for (int i = 0; i < 12; i++) {
            assertThat(client(kind).get(users.service())).isIn(new Reply(200, "u-2"), new Reply(200, "u-3"));
        }
    }

    @ParameterizedTest
    @EnumSource
    void retriesRequestWithBodyAfterRefusedConnection(ClientKind kind) throws Exception {
        Fleet users = startFleet(kind);
        users.add("1.0.0");
        users.add(
                "1.0.0",
                exchange -> HttpInstance.sendResponse(
                        exchange, 200, new String(exchange.getRequestBody().readAllBytes(), UTF_8)));
        awaitInstances(kind, users, 2);
        users.kill(1);

        for (int i = 0; i < 6; i++) {
            assertThat(client(kind).post(users.service(), "the body")).isEqualTo(new Reply(200, "the body"));
        }
    }

    @ParameterizedTest
    @EnumSource
    void noCallFailsThoughMostInstancesAreDead(ClientKind kind) throws Exception {
        Fleet users = startFleet(kind, "1.0.0", "1.0.0", "1.0.0", "1.0.0", "1.0.0", "1.0.0");
        for (int i = 1; i < 6; i++) {
            users.kill(i);
        }

        for (int i = 0; i < 20; i++) {
            assertThat(client(kind).post(users.service(), "the body")).isEqualTo(new Reply(200, "u-6"));
        }
    }

    @ParameterizedTest
    @EnumSource(mode = Mode.EXCLUDE, names = "GATEWAY")
    void countsResponseBytes(ClientKind kind) throws Exception {
        Fleet users = startFleet(kind);
        users.add("1.0.0", exchange -> HttpInstance.sendResponse(exchange, 200, "u".repeat(20_000)));
        awaitInstances(kind, users, 1);

        client(kind).get(users.service());

        await().untilAsserted(() ->
                assertThat(apps.transferredBytes(kind, users.service())).isEqualTo(20_000));
    }

    @Test
    void gatewayLimitsAttemptsDespiteJdkUpgradeHeader() throws Exception {
        CountDownLatch release = new CountDownLatch(1);
        Fleet users = startFleet(ClientKind.GATEWAY);
        users.add("1.0.0", exchange -> respondAfter(release, exchange));
        awaitInstances(ClientKind.GATEWAY, users, 1);
        setPolicy(ClientKind.GATEWAY, users, policy -> policy.attemptTimeout(Duration.ofMillis(300)));

        assertThat(client(ClientKind.GATEWAY).get(users.service()).status()).isGreaterThanOrEqualTo(500);
        release.countDown();
    }

    private static void respondAfter(CountDownLatch release, HttpExchange exchange) throws IOException {
        HttpInstance.sendResponse(exchange, 200, awaitRelease(release) ? "over" : "late");
    }

    @ParameterizedTest
    @EnumSource(names = {"GATEWAY", "GATEWAY_MVC"})
    void gatewayPropagatesRemainingDeadline(ClientKind kind) throws Exception {
        Fleet users = startFleet(kind, "1.0.0");

        client(kind).get(users.service(), Deadline.HEADER, "20000");

        assertThat(users.instance(1).requests())
                .last()
                .satisfies(request -> assertThat(
                                Long.parseLong(request.getRequestHeaders().getFirst(Deadline.HEADER)))
                        .isBetween(1L, 19_999L));
    }

    @ParameterizedTest
    @EnumSource
    void doesNotRetryPostAfterBrokenConnection(ClientKind kind) {
        Fleet users = startFleet(kind);
        users.add("1.0.0", HttpInstance::dropConnection);
        users.add("1.0.0", HttpInstance::dropConnection);
        awaitInstances(kind, users, 2);

        assertFails(() -> client(kind).post(users.service(), "the body"));
        assertThat(users.requests()).isEqualTo(1);
    }

    @ParameterizedTest
    @EnumSource
    void retriesGetAfterBrokenConnection(ClientKind kind) throws Exception {
        Fleet users = startFleet(kind);
        users.add("1.0.0", HttpInstance::dropConnection);
        users.add("1.0.0");
        awaitInstances(kind, users, 2);

        for (int i = 0; i < 6; i++) {
            assertThat(client(kind).get(users.service())).isEqualTo(new Reply(200, "u-2"));
        }
    }

    @ParameterizedTest
    @EnumSource
    void retriesGetButNotPostAfterGatewayError(ClientKind kind) throws Exception {
        Fleet users = startFleet(kind);
        users.add("1.0.0", exchange -> HttpInstance.sendResponse(exchange, 503, "busy"));
        users.add("1.0.0", exchange -> HttpInstance.sendResponse(exchange, 503, "busy"));
        users.add("1.0.0", exchange -> HttpInstance.sendResponse(exchange, 503, "busy"));
        awaitInstances(kind, users, 3);

        assertThat(client(kind).get(users.service())).isEqualTo(new Reply(503, "busy"));
        assertThat(users.requests()).isEqualTo(3);
        assertThat(client(kind).post(users.service(), "the body")).isEqualTo(new Reply(503, "busy"));
        assertThat(users.requests()).isEqualTo(4);
    }

    @ParameterizedTest
    @EnumSource
    void retriesRejectedGetOnAnotherInstance(ClientKind kind) throws Exception {
        Fleet users = startOverloadedAndIdleInstances(kind);

        for (int i = 0; i < 6; i++) {
            assertThat(client(kind).get(users.service())).isEqualTo(new Reply(200, "u-2"));
        }
    }

    @ParameterizedTest
    @EnumSource(
            mode = Mode.EXCLUDE,
            names = {"GATEWAY", "GATEWAY_MVC"}) // Gateways stream request bodies.
    void retriesRejectedPostOnAnotherInstance(ClientKind kind) throws Exception {
        Fleet users = startOverloadedAndIdleInstances(kind);

        for (int i = 0; i < 6; i++) {
            assertThat(client(kind).post(users.service(), "the body")).isEqualTo(new Reply(200, "u-2"));
        }
    }

    @ParameterizedTest
    @EnumSource
    void tenantQuotaDoesNotAffectOtherTenants(ClientKind kind) throws Exception {
        Fleet users = startFleet(kind);
        AtomicInteger rejections = new AtomicInteger();
        for (String id : List.of("u-1", "u-2")) {
            users.add("1.0.0", exchange -> {
                boolean quotaExceeded = "7".equals(exchange.getRequestHeaders().getFirst("X-Tenant"));
                rejections.addAndGet(quotaExceeded ? 1 : 0);
                HttpInstance.sendResponse(exchange, quotaExceeded || id.equals("u-1") ? 429 : 200, id);
            });
        }
        awaitInstances(kind, users, 2);

        for (int i = 0; i < 60; i++) {
            client(kind).get(users.service(), "X-Tenant", "7");
            assertThat(client(kind).get(users.service(), "X-Tenant", "1")).isEqualTo(new Reply(200, "u-2"));
        }

        assertThat(rejections).hasValueBetween(60, 100); // Fewer than 120.
    }

    @ParameterizedTest
    @EnumSource
    void returnsShortestRetryAfterIfAllInstancesAreOverloaded(ClientKind kind) throws Exception {
        Fleet users = startFleet(kind);
        AtomicInteger rejections = new AtomicInteger();
        for (int i = 0; i < 3; i++) {
            users.add("1.0.0", exchange -> {
                exchange.getResponseHeaders().set("Retry-After", Integer.toString(30 + rejections.getAndIncrement()));
                HttpInstance.sendResponse(exchange, 429, "busy");
            });
        }
        awaitInstances(kind, users, 3);

        assertThat(client(kind).get(users.service())).isEqualTo(new Reply(429, "busy", "30"));
        assertThat(rejections).hasValue(3);
    }

    @ParameterizedTest
    @EnumSource
    void retriesWithoutWaitingForPreviousResponseBody(ClientKind kind) throws Exception {
        CountDownLatch release = new CountDownLatch(1);
        AtomicBoolean waited = new AtomicBoolean();
        Fleet users = startFleet(kind);
        users.add("1.0.0", exchange -> {
            exchange.sendResponseHeaders(503, 1_000);
            exchange.getResponseBody().write("bu".getBytes(UTF_8));
            exchange.getResponseBody().flush();
            waited.compareAndSet(false, !awaitRelease(release));
            exchange.close();
        });
        users.add("1.0.0");
        awaitInstances(kind, users, 2);

        for (int i = 0; i < 4; i++) {
            assertThat(client(kind).get(users.service())).isEqualTo(new Reply(200, "u-2"));
        }
        assertThat(waited).isFalse();
        release.countDown();
    }

    private Fleet startOverloadedAndIdleInstances(ClientKind kind) throws Exception {
        Fleet users = startFleet(kind);
        users.add("1.0.0", exchange -> {
            exchange.getResponseHeaders().set(RollcallHeaders.REFUSED, "true");
            HttpInstance.sendResponse(exchange, 429, "busy");
        });
        users.add("1.0.0");
        awaitInstances(kind, users, 2);
        return users;
    }

    @ParameterizedTest
    @EnumSource
    void policyLimitsAttempts(ClientKind kind) {
        Fleet users = startFleet(kind, "1.0.0", "1.0.0");
        setPolicy(kind, users, policy -> policy.retry(retry -> retry.attempts(1)));
        users.kill(1);
        users.kill(2);

        assertFails(() -> client(kind).get(users.service()));
        assertThat(apps.attempts(kind, users.service())).hasSize(1);
    }

    @ParameterizedTest
    @EnumSource
    void headersAndPathAndQueryDecideTheRoute(ClientKind kind) throws Exception {
        Fleet users = startFleet(kind, "1.0.0", "2.0.0");
        setPolicy(
                kind,
                users,
                policy -> policy.route(Route.when(RequestMatch.attribute("x-canary")
                                        .is("true")
                                        .and(RequestMatch.path().prefix("/users/"))
                                        .and(RequestMatch.query("new").is("a b")))
                                .to(Subset.version("2.x")))
                        .route(Route.to(Subset.version("1.x"))));
        Map<String, String> canary = Map.of("X-Canary", "true");

        for (int i = 0; i < 6; i++) {
            assertThat(client(kind).send("GET", users.service(), "/users/1?new=a%20b", canary, null))
                    .isEqualTo(new Reply(200, "u-2"));
            assertThat(client(kind).send("GET", users.service(), "/users/1?new=b", canary, null))
                    .isEqualTo(new Reply(200, "u-1"));
            assertThat(client(kind).send("GET", users.service(), "/users/1?new=a%20b", Map.of(), null))
                    .isEqualTo(new Reply(200, "u-1"));
        }
    }

    @ParameterizedTest
    @EnumSource
    void recordsOneObservationForAllAttempts(ClientKind kind) throws Exception {
        Fleet users = startFleet(kind, "1.0.0", "1.0.0");
        users.kill(1);

        for (int i = 0; i < 4; i++) {
            client(kind).get(users.service());
        }

        await().until(() -> apps.observations(kind, users.service()).size() == 4);
        assertThat(apps.observations(kind, users.service())).allSatisfy(context -> {
            assertThat(context.getContextualName()).isEqualTo("get " + BalancedApps.value(context, "service"));
            assertThat(BalancedApps.value(context, "status")).isEqualTo("200");
            assertThat(BalancedApps.value(context, "instance.id")).isEqualTo("u-2");
            assertThat(context.getError()).isNull();
        });
    }

    @ParameterizedTest
    @EnumSource(names = {"HTTP_EXCHANGE", "REACTIVE_HTTP_EXCHANGE", "GATEWAY", "GATEWAY_MVC"})
    void tracesContinueAtEachInstance(ClientKind kind) throws Exception {
        List<Boolean> traceStates = new CopyOnWriteArrayList<>();
        Fleet users = startFleet(kind);
        for (int i = 0; i < 3; i++) {
            users.add("1.0.0", exchange -> {
                traceStates.add(apps.isTraceOpen(kind, exchange));
                HttpInstance.sendResponse(exchange, 503, "busy");
            });
        }
        awaitInstances(kind, users, 3);

        client(kind).get(users.service());

        assertThat(traceStates).containsExactly(true, true, true);
    }

    @ParameterizedTest
    @EnumSource(names = {"HTTP_EXCHANGE", "REACTIVE_HTTP_EXCHANGE", "GATEWAY", "GATEWAY_MVC"})
    void nestsObservationInClientOrGatewayObservation(ClientKind kind) throws Exception {
        Fleet users = startFleet(kind, "1.0.0");

        client(kind).get(users.service());

        await().until(() -> !apps.observations(kind, users.service()).isEmpty());
        assertThat(apps.observations(kind, users.service()))
                .singleElement()
                .extracting(context -> Objects.requireNonNull(context.getParentObservation())
                        .getContextView()
                        .getName())
                .isIn("http.client.requests", "http.server.requests");
    }

    @ParameterizedTest
    @EnumSource
    void honorsTrafficSplit(ClientKind kind) throws Exception {
        Fleet users = startFleet(kind, "1.0.0", "2.0.0");
        setPolicy(
                kind,
                users,
                policy -> policy.route(Route.split()
                        .add(90, Subset.version("1.x"))
                        .add(10, Subset.version("2.x"))
                        .stickyBy("x-user")));
        Map<String, Integer> counts = new HashMap<>();

        for (int i = 0; i < 100; i++) {
            String user = "user-" + i;
            counts.merge(client(kind).get(users.service(), "x-user", user).body(), 1, Integer::sum);
        }

        assertThat(counts.get("u-2"))
                .isEqualTo(expectedCanaryCalls(kind, users, 100))
                .isBetween(2, 25);
    }

    private int expectedCanaryCalls(ClientKind kind, Fleet users, int calls) {
        int canaries = 0;
        for (int i = 0; i < calls; i++) {
            RequestContext request = RequestContext.of("x-user", "user-" + i);
            if (apps.rollcall(kind)
                    .service(users.service())
                    .choose(request)
                    .id()
                    .equals("u-2")) {
                canaries++;
            }
        }
        return canaries;
    }

    @ParameterizedTest
    @EnumSource
    void isInFlightUntilTheResponseWasRead(ClientKind kind) throws Exception {
        CountDownLatch release = new CountDownLatch(1);
        Fleet users = startFleet(kind);
        users.add("1.0.0", exchange -> {
            awaitRelease(release);
            HttpInstance.sendResponse(exchange, 200, "late");
        });
        awaitInstances(kind, users, 1);

        CompletableFuture<Reply> reply = CompletableFuture.supplyAsync(
                () -> {
                    try {
                        return client(kind).get(users.service());
                    } catch (Exception e) {
                        throw new AssertionError(e);
                    }
                },
                task -> new Thread(task).start());
        await().until(() -> inFlight(kind, users) == 1);
        release.countDown();

        assertThat(reply).succeedsWithin(AWAIT_TIMEOUT).isEqualTo(new Reply(200, "late"));
        await().until(() -> inFlight(kind, users) == 0);
    }

    @ParameterizedTest
    @EnumSource
    void skipsInstanceThatReportsHighLoad(ClientKind kind) throws Exception {
        Fleet users = startFleet(kind);
        users.add("1.0.0", exchange -> {
            exchange.getResponseHeaders().set(RollcallHeaders.REQUESTS_IN_FLIGHT, "50");
            HttpInstance.sendResponse(exchange, 200, "busy");
        });
        users.add("1.0.0");
        awaitInstances(kind, users, 2);
        long lastReportNanos = System.nanoTime() - LOAD_REPORT_TTL.toNanos();

        for (int skipCount = 0; skipCount < 5; ) {
            long startNanos = System.nanoTime();
            if (client(kind).get(users.service()).body().equals("u-2")) {
                skipCount += users.instance(1).requests().isEmpty() ? 0 : 1;
            } else {
                assertThat(Duration.ofNanos(System.nanoTime() - lastReportNanos))
                        .isGreaterThan(LOAD_REPORT_TTL);
                lastReportNanos = startNanos;
            }
        }
    }

    @ParameterizedTest
    @EnumSource
    void killedInstanceIsEjectedByItsFailures(ClientKind kind) throws Exception {
        Fleet users = startFleet(kind, "1.0.0", "1.0.0", "1.0.0");
        users.kill(1);
        while (attempts(kind, users, "u-1").isEmpty()) {
            client(kind).get(users.service());
        }

        await().untilAsserted(() -> {
            int initialAttempts = attempts(kind, users, "u-1").size();
            for (int i = 0; i < 10; i++) {
                client(kind).get(users.service());
            }
            assertThat(attempts(kind, users, "u-1")).hasSize(initialAttempts).containsOnly(Outcome.CONNECTION_REFUSED);
        });
    }

    /** Returns the outcomes of the attempts on one instance. */
    private List<Outcome> attempts(ClientKind kind, Fleet users, String id) {
        return apps.attempts(kind, users.service()).stream()
                .filter(attempt -> attempt.instance().id().equals(id))
                .map(CallAttemptEvent::outcome)
                .toList();
    }

    /** Asserts that the call throws or, for a gateway, responds with a 5xx status. */
    private static void assertFails(Callable<Reply> call) {
        try {
            assertThat(call.call().status()).isGreaterThanOrEqualTo(500);
        } catch (Exception e) {
            assertThat(e).isNotInstanceOf(NullPointerException.class);
        }
    }

    @ParameterizedTest
    @EnumSource(mode = Mode.EXCLUDE, names = "GATEWAY_MVC")
    void notifiesLifecycleBeansOfEachAttempt(ClientKind kind) throws Exception {
        Fleet users = startFleet(kind, "1.0.0", "1.0.0");
        users.kill(1);
        List<String> calls = new ArrayList<>();
        while (!calls.contains("FAILED u-1")) {
            client(kind).get(users.service());
            await().until(() -> lifecycle(kind, users).size() % 2 == 0);
            calls = lifecycle(kind, users);
        }

        assertThat(calls.subList(calls.size() - 4, calls.size()))
                .containsExactly("request u-1", "FAILED u-1", "request u-2", "SUCCESS u-2 200 OK");
    }

    /** The gateway's filter calls the lifecycle beans once for all attempts. */
    @Test
    void notifiesLifecycleBeansOfEachMvcGatewayRequest() throws Exception {
        Fleet users = startFleet(ClientKind.GATEWAY_MVC, "1.0.0");

        client(ClientKind.GATEWAY_MVC).get(users.service());

        await().untilAsserted(() -> assertThat(lifecycle(ClientKind.GATEWAY_MVC, users))
                .extracting(call -> call.replaceAll(" .*", "")) // The gateway hides the instance id.
                .containsExactly("request", "SUCCESS"));
    }

    @ParameterizedTest
    @EnumSource(names = {"GATEWAY", "GATEWAY_MVC"})
    void gatewayHidesInstanceAddressesFromClients(ClientKind gateway) throws Exception {
        Fleet users = startFleet(gateway, "1.0.0", "1.0.0");
        users.kill(1);
        users.kill(2);

        Reply reply = client(gateway).get(users.service());

        assertThat(reply.status()).isEqualTo(503);
        assertThat(reply.body())
                .contains("No instance of " + users.service() + " responded")
                .doesNotContain("u-1");
    }

    @ParameterizedTest
    @EnumSource(names = {"GATEWAY", "GATEWAY_MVC"})
    void gatewayReturns503IfServiceHasNoInstance(ClientKind gateway) throws Exception {
        Fleet users = startFleet(gateway);

        assertThat(client(gateway).get(users.service()).status()).isEqualTo(503);
    }

    private List<String> lifecycle(ClientKind kind, Fleet users) {
        return apps.lifecycle(kind, users.service());
    }

    private TestedClient client(ClientKind kind) {
        return apps.client(kind);
    }

    private void setPolicy(ClientKind kind, Fleet users, UnaryOperator<ServicePolicy.Builder> settings) {
        apps.rollcall(kind)
                .service(users.service())
                .setPolicy(settings.apply(ServicePolicy.builder()).build());
    }

    private int inFlight(ClientKind kind, Fleet users) {
        return apps.rollcall(kind).service(users.service()).explain().candidates().stream()
                .mapToInt(c -> Integer.parseInt(c.stats().replaceAll(".*?(\\d+) in flight.*", "$1")))
                .sum();
    }

    private static boolean awaitRelease(CountDownLatch release) throws IOException {
        try {
            return release.await(60, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            throw new IOException("The test is over.", e);
        }
    }

    private Fleet startFleet(ClientKind kind, String... versions) {
        Fleet fleet = Fleet.start(apps.registry(), "users-" + SERVICE_COUNTER.incrementAndGet(), versions);
        fleets.add(fleet);
        awaitInstances(kind, fleet, versions.length);
        return fleet;
    }

    /** Waits until the application has discovered the instances. */
    private void awaitInstances(ClientKind kind, Fleet fleet, int instances) {
        if (instances > 0) {
            apps.rollcall(kind).service(fleet.service()).awaitInstances(instances, AWAIT_TIMEOUT);
        }
    }
}
