package io.rollcall.spring.cancellation;

import static io.rollcall.testing.process.TestTimeouts.AWAIT_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rollcall.call.CallObserver;
import io.rollcall.call.ObservedCall;
import io.rollcall.event.BulkheadCreatedEvent;
import io.rollcall.event.InstrumentationListener;
import io.rollcall.loadbalancer.policy.ServicePolicy;
import io.rollcall.mock.MockRegistry;
import io.rollcall.mock.net.TcpProxy;
import io.rollcall.model.Outcome;
import io.rollcall.model.ServiceInstance;
import io.rollcall.spring.cancellation.AsyncClients.Exchange;
import io.rollcall.spring.cancellation.AsyncClients.Kind;
import io.rollcall.spring.testing.Fleet;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Cancels each asynchronous client at each stage. The next call must get the only permit and the only connection. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class CancellationTest {
    private static final ServicePolicy POLICY = ServicePolicy.builder()
            .bulkhead(bulkhead -> bulkhead.maxConcurrentCalls(1))
            .retry(retry -> retry.maxRetryAfter(Duration.ofMinutes(5)).onTimeout(false))
            .build();

    private final MockRegistry registry = Fleet.registry();
    private final TcpProxy registryProxy = TcpProxy.to(registry.uri());
    private final Map<String, BulkheadCreatedEvent> bulkheads = new ConcurrentHashMap<>();
    private final Map<String, Integer> inFlight = new ConcurrentHashMap<>();
    private final Map<String, Integer> selections = new ConcurrentHashMap<>();
    private final Map<String, Throwable> observedFailures = new ConcurrentHashMap<>();
    private final CallObserver observer = () -> (service, request, headers) -> new ObservedCall() {
        @Override
        public void failed(Throwable cause) {
            observedFailures.put(service, cause);
        }
    };
    private final InstrumentationListener listener = new InstrumentationListener() {
        @Override
        public void onBulkheadCreated(BulkheadCreatedEvent event) {
            bulkheads.put(event.service(), event);
        }

        @Override
        public void onSelected(ServiceInstance instance) {
            inFlight.merge(instance.service(), 1, Integer::sum);
            selections.merge(instance.service(), 1, Integer::sum);
        }

        @Override
        public void onFinished(ServiceInstance instance, Outcome outcome) {
            inFlight.merge(instance.service(), -1, Integer::sum);
        }
    };
    private final AsyncClients clients = new AsyncClients(registryProxy.uri(), listener, observer);

    @AfterAll
    void stop() {
        clients.close();
        registryProxy.close();
        registry.close();
    }

    static Stream<Arguments> clientsAndStages() {
        return Stream.of(Kind.values())
                .flatMap(kind -> Stream.of(Stage.values()).map(stage -> Arguments.of(kind, stage)));
    }

    @ParameterizedTest
    @MethodSource("clientsAndStages")
    void cancelledCallReleasesEverything(Kind kind, Stage stage) throws IOException {
        String service = "users-" + kind.ordinal() + "-" + stage.ordinal();
        try (StallingInstance instance = new StallingInstance(stage)) {
            registry.add(service, instance.url());
            prepareStage(kind, stage, service);
            Exchange cancelledExchange = new Exchange(service, stage);
            Runnable cancel = clients.start(kind, cancelledExchange);
            awaitThat("the call reaches its stage", () -> hasReached(stage, service, cancelledExchange, instance));

            cancel.run();
            // A gateway that is blocked in an upload notices the disconnect only when it reads again.
            if (kind != Kind.GATEWAY || stage != Stage.SENDING) {
                int otherCalls = stage == Stage.QUEUED ? 1 : 0;
                awaitThat("the call leaves the bulkhead", () -> callsInBulkhead(service) == otherCalls);
            }
            if (stage == Stage.CONNECTING) {
                // The permit is released first if another thread is still starting the attempt.
                awaitThat("the attempt is cancelled", () -> inFlight.get(service) == 0);
            }
            registryProxy.heal();
            instance.resume();

            awaitThat("nothing is in flight", () -> inFlight.getOrDefault(service, 0) == 0);
            // Spring's connector for the JDK's client keeps a cancelled response open, also without Rollcall.
            // Before a retry, Rollcall cancels the discarded response if draining it takes more than 1 s.
            boolean mayCancelResponse = stage == Stage.HEADERS || stage == Stage.BODY || stage == Stage.RETRY_DELAY;
            if (kind != Kind.WEB_CLIENT_OVER_JDK || !mayCancelResponse) {
                awaitThat("the instance can finish", () -> instance.activeRequests.get() == 0);
            }
            clients.rollcall().service(service).setPolicy(POLICY);
            Exchange nextExchange = new Exchange(service, null);
            clients.start(kind, nextExchange);
            assertThat(nextExchange.status).succeedsWithin(AWAIT_TIMEOUT).isEqualTo(200);
            assertThat(instance.stalledRequests).hasValueLessThanOrEqualTo(stage.isBeforeSending() ? 0 : 1);
            Throwable failure = observedFailures.get(service);
            if (failure != null && stage != Stage.ATTEMPT_TIMEOUT) {
                // The alert RollcallCallsFailing recognizes the caller's cancellation by the name of this class.
                assertThat(failure).isExactlyInstanceOf(CancellationException.class);
            }
        } finally {
            registryProxy.heal();
        }
    }

    private void prepareStage(Kind kind, Stage stage, String service) {
        if (stage == Stage.LOOKUP) {
            registryProxy.stall();
        }
        Duration timeout = stage == Stage.ATTEMPT_TIMEOUT ? Duration.ofMillis(200) : null;
        clients.rollcall()
                .service(service)
                .setPolicy(POLICY.toBuilder().attemptTimeout(timeout).build());
        if (stage == Stage.QUEUED) {
            clients.start(kind, new Exchange(service, null));
            awaitThat("another call has the permit", () -> selections.containsKey(service));
        }
    }

    private boolean hasReached(Stage stage, String service, Exchange exchange, StallingInstance instance) {
        return switch (stage) {
            case QUEUED -> callsInBulkhead(service) == 2;
            case LOOKUP -> callsInBulkhead(service) == 1;
            case CONNECTING -> selections.containsKey(service);
            case SENDING, WAITING -> instance.requestReceived.isDone();
            case HEADERS, BODY -> exchange.headers.isDone();
            case RETRY_DELAY -> selections.getOrDefault(service, 0) == 2;
            case ATTEMPT_TIMEOUT -> exchange.status.isDone();
        };
    }

    private int callsInBulkhead(String service) {
        BulkheadCreatedEvent bulkhead = bulkheads.get(service);
        return bulkhead.runningCalls().getAsInt() + bulkhead.queuedCalls().getAsInt();
    }

    private static void awaitThat(String description, Callable<Boolean> condition) {
        await(description).pollInterval(Duration.ofMillis(10)).until(condition);
    }
}
