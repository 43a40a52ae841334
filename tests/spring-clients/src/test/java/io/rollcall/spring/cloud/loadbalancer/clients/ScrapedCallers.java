package io.rollcall.spring.cloud.loadbalancer.clients;

import static java.util.stream.Collectors.toMap;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.rollcall.DiscoveredService;
import io.rollcall.Rollcall;
import io.rollcall.loadbalancer.Selection;
import io.rollcall.loadbalancer.policy.ServicePolicy;
import io.rollcall.loadbalancer.route.Route;
import io.rollcall.metrics.RollcallMetrics;
import io.rollcall.model.Outcome;
import io.rollcall.model.RequestContext;
import io.rollcall.random.Randomness;
import io.rollcall.testing.LongTimeouts;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.IntStream;

/**
 * Processes that together call a service 200 times a minute, and the series that Prometheus would scrape from their
 * meters.
 */
final class ScrapedCallers implements AutoCloseable {
    static final Duration SCRAPE_INTERVAL = Duration.ofSeconds(15);

    private static final int CALLS_PER_SCRAPE = 50;
    private static final String SERVICE = "user-service";

    private final List<Caller> callers;
    private final Map<String, List<String>> samplesBySeries = new TreeMap<>();
    private final Random random = new Random(1);
    private int scrapes = 1;
    private int canaryCalls;

    private record Caller(int index, MeterRegistry meters, Rollcall rollcall) {
        static Caller start(int index) {
            MeterRegistry meters = new SimpleMeterRegistry();
            Rollcall rollcall = LongTimeouts.builder()
                    .registry("static:" + SERVICE + "=127.0.0.1:1?version=1.4.0,127.0.0.1:2?version=2.0.0")
                    .randomness(Randomness.seeded(index))
                    .outgoingCallsTimeout(Duration.ZERO)
                    .listener(RollcallMetrics.of(meters))
                    .build();
            return new Caller(index, meters, rollcall);
        }

        DiscoveredService service() {
            return rollcall.service(SERVICE);
        }
    }

    ScrapedCallers(int count) {
        callers = IntStream.range(0, count).mapToObj(Caller::start).toList();
    }

    /** Makes the calls of {@code duration} without waiting. The canary fails {@code errorPercent} of its calls. */
    void run(Duration duration, Route route, int errorPercent) {
        ServicePolicy policy = ServicePolicy.builder().route(route).build();
        callers.forEach(caller -> caller.service().setPolicy(policy));
        for (long i = 0; i < duration.dividedBy(SCRAPE_INTERVAL); i++) {
            for (int call = 0; call < CALLS_PER_SCRAPE; call++) {
                sendCall(callers.get(random.nextInt(callers.size())), errorPercent);
            }
            callers.forEach(this::scrapeMeters);
            scrapes++;
        }
    }

    private void sendCall(Caller caller, int errorPercent) {
        try (Selection selection = caller.service().select(RequestContext.empty())) {
            boolean isCanary = "2.0.0".equals(selection.instance().version());
            boolean fails = isCanary && ++canaryCalls * errorPercent % 100 < errorPercent;
            selection.complete(fails ? Outcome.SERVER_ERROR : Outcome.SUCCESS);
        }
    }

    private void scrapeMeters(Caller caller) {
        for (Counter counter :
                caller.meters().find("rollcall.loadbalancer.calls").counters()) {
            String series =
                    "rollcall_loadbalancer_calls_total{job=\"orders\", instance=\"%d\", service=\"%s\", instance_version=\"%s\", outcome=\"%s\"}"
                            .formatted(
                                    caller.index(),
                                    SERVICE,
                                    counter.getId().getTag("instance.version"),
                                    counter.getId().getTag("outcome"));
            samplesBySeries
                    .computeIfAbsent(series, key -> new ArrayList<>(Collections.nCopies(scrapes, "_")))
                    .add(Long.toString((long) counter.count()));
        }
    }

    /** Returns the values of each series in promtool's notation. */
    Map<String, String> series() {
        return samplesBySeries.entrySet().stream()
                .collect(toMap(Map.Entry::getKey, entry -> String.join(" ", entry.getValue())));
    }

    @Override
    public void close() {
        callers.forEach(caller -> caller.rollcall().close());
    }
}
