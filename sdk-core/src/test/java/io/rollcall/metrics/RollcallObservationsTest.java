package io.rollcall.metrics;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import io.micrometer.common.KeyValue;
import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationHandler;
import io.micrometer.observation.ObservationRegistry;
import io.micrometer.observation.transport.SenderContext;
import io.rollcall.Rollcall;
import io.rollcall.call.CallRequest;
import io.rollcall.mock.MockRegistry;
import io.rollcall.mock.instance.RegistrationRequest;
import io.rollcall.model.RequestContext;
import io.rollcall.model.ServiceInstance;
import io.rollcall.testing.HttpInstance;
import io.rollcall.testing.LongTimeouts;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import okhttp3.Request;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Observations of calls of Rollcall's own client, over real sockets. */
class RollcallObservationsTest {
    private final List<Observation.Context> stoppedContexts = new CopyOnWriteArrayList<>();
    private final List<String> events = new CopyOnWriteArrayList<>();
    private final AtomicInteger spans = new AtomicInteger();
    /** The ids of the observations that have not stopped. */
    private final Set<String> openSpans = ConcurrentHashMap.newKeySet();

    private final List<String> spanStates = new CopyOnWriteArrayList<>();
    private final ObservationRegistry observations = ObservationRegistry.create();
    private final RollcallObservations observer = RollcallObservations.of(observations);
    private final MockRegistry registry =
            MockRegistry.builder().ttl(Duration.ofHours(1)).start();
    private final List<HttpInstance> users = new ArrayList<>();
    private final Rollcall rollcall;

    RollcallObservationsTest() {
        observations.observationConfig().observationHandler(new Tracer());
        rollcall = LongTimeouts.builder(registry.uri())
                .service("users", policy -> policy.strategy("round-robin"))
                .callObserver(observer)
                .build();
    }

    @AfterEach
    void stop() {
        rollcall.close();
        users.forEach(HttpInstance::close);
        registry.close();
    }

    @Test
    void recordsCallAsChildObservationWithServiceAndInstance() throws IOException {
        start();
        Observation caller = Observation.start("caller", observations);

        try (Observation.Scope scope = caller.openScope()) {
            get();
        }

        assertThat(calls()).singleElement().satisfies(context -> {
            assertThat(context.getContextualName()).isEqualTo("get users");
            assertThat(lowCardinalityTags(context))
                    .isEqualTo(Map.of("service", "users", "method", "GET", "status", "200"));
            assertThat(context.getHighCardinalityKeyValues())
                    .contains(
                            KeyValue.of("instance.id", "u-1"),
                            KeyValue.of("server.address", "users"),
                            KeyValue.of("server.port", "80"),
                            KeyValue.of("network.peer.address", "127.0.0.1"));
            assertThat(context.getParentObservation()).isSameAs(caller);
        });
    }

    /** Fault: A retry carries the trace header of the previous attempt. */
    @Test
    void propagatesSeparateSpanForEachAttempt() throws IOException {
        start(exchange -> HttpInstance.sendResponse(exchange, 503, recordSpanState(exchange)));
        start(exchange -> HttpInstance.sendResponse(exchange, 503, recordSpanState(exchange)));
        start(exchange -> HttpInstance.sendResponse(exchange, 503, recordSpanState(exchange)));
        rollcall.service("users").awaitInstances(3, Duration.ofSeconds(60));

        get();

        assertThat(spanStates).containsExactly("1 is open", "2 is open", "3 is open");
        Observation.Context call = calls().get(0);
        assertThat(requests()).hasSize(3).allSatisfy(context -> {
            assertThat(lowCardinalityTags(context))
                    .isEqualTo(Map.of("service", "users", "method", "GET", "status", "503"));
            assertThat(Objects.requireNonNull(context.getParentObservation()).getContextView())
                    .isSameAs(call);
        });
        assertThat(requests())
                .extracting(context -> context.getHighCardinalityKeyValue("http.request.resend_count"))
                .containsExactly(
                        null,
                        KeyValue.of("http.request.resend_count", "1"),
                        KeyValue.of("http.request.resend_count", "2"));
    }

    /** Micrometer's tracer takes the parent of a span from the thread, not from the observation. */
    @Test
    void startsAttemptInScopeOfItsCall() throws IOException {
        start();
        Map<String, String> parentsByName = new ConcurrentHashMap<>();
        observations.observationConfig().observationHandler(new ObservationHandler<>() {
            @Override
            public boolean supportsContext(Observation.Context context) {
                return true;
            }

            @Override
            public void onStart(Observation.Context context) {
                Observation parent = observations.getCurrentObservation();
                parentsByName.put(
                        context.getName(),
                        parent == null ? "none" : parent.getContext().getName());
            }
        });

        Observation.createNotStarted("caller", observations).observeChecked(this::get);

        assertThat(parentsByName)
                .containsEntry("rollcall.client.calls", "caller")
                .containsEntry("rollcall.client.requests", "rollcall.client.calls");
    }

    private String recordSpanState(HttpExchange exchange) {
        String span = exchange.getRequestHeaders().getFirst("traceparent");
        spanStates.add(span + (openSpans.contains(span) ? " is open" : " has ended"));
        return "busy";
    }

    @Test
    void recordsRetryAsEvent() throws IOException {
        start();
        start();
        rollcall.service("users").instances();
        users.get(0).close();

        get();
        get();

        assertThat(events).containsExactly("retry: retry on u-2");
        assertThat(calls())
                .extracting(context -> context.getHighCardinalityKeyValue("http.request.resend_count"))
                .containsOnlyOnce(KeyValue.of("http.request.resend_count", "1"));
    }

    @Test
    void recordsErrorIfNoInstanceIsAvailable() {
        assertThatThrownBy(this::get).isInstanceOf(IOException.class);

        assertThat(calls()).singleElement().satisfies(context -> {
            assertThat(lowCardinalityTags(context)).containsEntry("status", "none");
            assertThat(context.getError()).isInstanceOf(IOException.class);
        });
    }

    @Test
    void limitsMeterCardinality() {
        for (int i = 0; i < 900; i++) {
            observe("service-" + i, "VERB" + i, 100 + i);
        }
        observe("service-0", "DELETE", 451);

        assertThat(calls())
                .extracting(context -> lowCardinalityTags(context).get("service"))
                .contains("service-0", "other");
        assertThat(values("service")).hasSize(RollcallMetrics.MAX_SERVICES + 1);
        assertThat(values("method")).containsExactlyInAnyOrder("_OTHER", "DELETE");
        assertThat(values("status")).contains("204", "4xx", "451").hasSizeLessThan(280);
    }

    private Set<String> values(String key) {
        return calls().stream()
                .map(context ->
                        Objects.requireNonNull(lowCardinalityTags(context).get(key)))
                .collect(Collectors.toSet());
    }

    private void observe(String service, String method, int status) {
        CallRequest request = new CallRequest() {
            @Override
            public RequestContext context() {
                return RequestContext.of(RequestContext.METHOD, method);
            }

            @Override
            public boolean isIdempotent() {
                return false;
            }

            @Override
            public boolean isReplayable() {
                return false;
            }

            @Override
            public boolean isSecure() {
                return false;
            }
        };
        observer.caller().begin(service, request, null).responded(status);
    }

    private List<Observation.Context> calls() {
        return contextsNamed(RollcallObservations.NAME);
    }

    private List<Observation.Context> requests() {
        return contextsNamed(RollcallObservations.REQUESTS);
    }

    private List<Observation.Context> contextsNamed(String name) {
        return stoppedContexts.stream()
                .filter(context -> name.equals(context.getName()))
                .toList();
    }

    private void start() {
        start(exchange -> HttpInstance.sendResponse(exchange, 200, "served"));
    }

    private void start(HttpHandler handler) {
        HttpInstance server = HttpInstance.start("users", "u-" + (users.size() + 1), handler);
        users.add(server);
        ServiceInstance instance = server.instance().build();
        registry.register(RegistrationRequest.of("users", instance.host(), instance.port())
                .id(instance.id())
                .build());
    }

    private void get() throws IOException {
        rollcall.httpClient()
                .newCall(new Request.Builder().url("http://users/").build())
                .execute()
                .close();
    }

    private static Map<String, String> lowCardinalityTags(Observation.Context context) {
        return context.getLowCardinalityKeyValues().stream()
                .collect(Collectors.toMap(KeyValue::getKey, KeyValue::getValue));
    }

    /** Adds a header as tracers do. */
    private final class Tracer implements ObservationHandler<Observation.Context> {
        @Override
        public boolean supportsContext(Observation.Context context) {
            return true;
        }

        @Override
        @SuppressWarnings("unchecked")
        public void onStart(Observation.Context context) {
            if (context instanceof SenderContext<?> sender) {
                SenderContext<Object> senderContext = (SenderContext<Object>) sender;
                String span = Integer.toString(spans.incrementAndGet());
                openSpans.add(span);
                sender.put(String.class, span);
                senderContext.getSetter().set(senderContext.getCarrier(), "traceparent", span);
            }
        }

        @Override
        public void onEvent(Observation.Event event, Observation.Context context) {
            events.add(event.getName() + ": " + event.getContextualName());
        }

        @Override
        public void onStop(Observation.Context context) {
            openSpans.remove(context.getOrDefault(String.class, ""));
            stoppedContexts.add(context);
        }
    }
}
