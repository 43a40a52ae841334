package io.rollcall.metrics;

import io.micrometer.common.KeyValue;
import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationRegistry;
import io.micrometer.observation.transport.Kind;
import io.micrometer.observation.transport.SenderContext;
import io.rollcall.call.CallObserver;
import io.rollcall.call.CallRequest;
import io.rollcall.call.ObservedAttempt;
import io.rollcall.call.ObservedCall;
import io.rollcall.event.CallAttemptEvent;
import io.rollcall.model.RequestContext;
import io.rollcall.model.ServiceInstance;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Observes balanced calls by Micrometer, so that traces show the service, the instance and earlier attempts. The Spring
 * starter adds it by itself.
 *
 * <pre>{@code
 * Rollcall rollcall = Rollcall.builder().registry(url).callObserver(RollcallObservations.in(observations)).build();
 * }</pre>
 *
 * <p>Each call is one observation, {@value #NAME}, over all its attempts; a retry and a hedge are events of it. Within
 * it, each request of {@link io.rollcall.Rollcall#httpClient()} to an instance is an observation {@value #REQUESTS},
 * and carries its trace headers; other clients add their own. docs/guides/observability.md lists the keys.
 *
 * <p>Threadsafe.
 *
 * @since 0.1
 */
public final class RollcallObservations implements CallObserver {
    /** The name of the observation of a call. */
    public static final String NAME = "rollcall.client.calls";

    /** The name of the observation of one request that is sent to an instance. */
    public static final String REQUESTS = "rollcall.client.requests";

    /** As OpenTelemetry knows them: a caller may send any word. */
    private static final Set<String> METHODS =
            Set.of("CONNECT", "DELETE", "GET", "HEAD", "OPTIONS", "PATCH", "POST", "PUT", "QUERY", "TRACE");

    private static final String OTHER_METHOD = "_OTHER";

    private final ObservationRegistry registry;
    private final Set<String> services = ConcurrentHashMap.newKeySet();

    private RollcallObservations(ObservationRegistry registry) {
        this.registry = registry;
    }

    /** Observations in {@code registry}. */
    public static RollcallObservations in(ObservationRegistry registry) {
        return new RollcallObservations(registry);
    }

    /** The observation that the caller's thread is in, if any, is the parent. */
    @Override
    public Caller caller() {
        Observation parent = registry.getCurrentObservation();
        return (service, request, headers) -> begin(parent, service, request);
    }

    private ObservedCall begin(@Nullable Observation parent, String service, CallRequest request) {
        String sent = request.context().attribute(RequestContext.METHOD);
        String method = sent == null ? KeyValue.NONE_VALUE : METHODS.contains(sent) ? sent : OTHER_METHOD;
        String name = RollcallMetrics.named(service, services);
        String port =
                sent == null ? KeyValue.NONE_VALUE : request.isSecure() ? "443" : "80"; // A service's URL has none.
        Observation observation = observation(NAME, Observation.Context::new, parent, name, method)
                .highCardinalityKeyValue("server.address", service)
                .highCardinalityKeyValue("server.port", port)
                .contextualName(method.toLowerCase(Locale.ROOT) + " " + name)
                .start();
        return new ObservedByMicrometer(observation, headers -> {
            Observation within = observation.isNoop() ? parent : observation;
            return observation(REQUESTS, () -> sender(service, headers), within, name, method)
                    .highCardinalityKeyValue("server.address", service)
                    .highCardinalityKeyValue("server.port", port)
                    .contextualName("http " + method.toLowerCase(Locale.ROOT));
        });
    }

    private Observation observation(
            String name,
            Supplier<Observation.Context> context,
            @Nullable Observation parent,
            String service,
            String method) {
        Observation observation = Observation.createNotStarted(name, context, registry)
                .lowCardinalityKeyValue("service", service)
                .lowCardinalityKeyValue("method", method);
        return parent == null ? observation : observation.parentObservation(parent);
    }

    /** With it the trace continues at the instance. */
    private static Observation.Context sender(String service, BiConsumer<String, String> headers) {
        SenderContext<BiConsumer<String, String>> sender = new SenderContext<>(
                (carrier, name, value) -> Objects.requireNonNull(carrier).accept(name, value), Kind.CLIENT);
        sender.setCarrier(headers);
        sender.setRemoteServiceName(service);
        return sender;
    }

    private static Observation on(ServiceInstance instance, Observation observation) {
        return observation
                .highCardinalityKeyValue("instance.id", instance.id())
                .highCardinalityKeyValue("network.peer.address", instance.host())
                .highCardinalityKeyValue("network.peer.port", Integer.toString(instance.port()));
    }

    /** Statuses end in 51 at most. Others count as their class, such as 5xx: a server may send any number. */
    private static void end(Observation observation, int status) {
        boolean known = status < 600 && status % 100 <= 51;
        end(observation, known ? Integer.toString(status) : status / 100 + "xx");
    }

    private static void end(Observation observation, String status) {
        observation.lowCardinalityKeyValue("status", status).stop();
    }

    private static final class ObservedByMicrometer implements ObservedCall {
        private final Observation observation;
        private final Function<BiConsumer<String, String>, Observation> requests;
        private final AtomicInteger attempts = new AtomicInteger();

        /** @param requests makes the observation of a request, whose headers it sets when it starts */
        private ObservedByMicrometer(
                Observation observation, Function<BiConsumer<String, String>, Observation> requests) {
            this.observation = observation;
            this.requests = requests;
        }

        /** The key names the last attempt's instance; an event names the instance of each further attempt. */
        @Override
        public ObservedAttempt attempted(
                ServiceInstance instance, CallAttemptEvent.Kind kind, @Nullable BiConsumer<String, String> headers) {
            on(instance, observation);
            int before = attempts.getAndIncrement();
            if (before > 0) {
                String name = kind.name().toLowerCase(Locale.ROOT);
                resent(before, observation).event(Observation.Event.of(name, name + " on " + instance.id()));
            }
            if (headers == null) {
                return ObservedAttempt.IGNORED;
            }
            Observation request = on(instance, requests.apply(headers));
            return new ObservedRequest((before > 0 ? resent(before, request) : request).start());
        }

        private static Observation resent(int before, Observation observation) {
            return observation.highCardinalityKeyValue("http.request.resend_count", Integer.toString(before));
        }

        @Override
        public void responded(int status) {
            end(observation, status);
        }

        @Override
        public void failed(Throwable cause) {
            end(observation.error(cause), KeyValue.NONE_VALUE);
        }
    }

    private record ObservedRequest(Observation observation) implements ObservedAttempt {
        @Override
        public void responded(int status) {
            end(observation, status);
        }

        @Override
        public void failed(@Nullable Throwable cause) {
            end(cause == null ? observation : observation.error(cause), KeyValue.NONE_VALUE);
        }
    }
}
