package io.rollcall.benchmarks.measure;

import static io.rollcall.benchmarks.experiment.MeasuredValue.atMost;
import static io.rollcall.benchmarks.experiment.MeasuredValue.reported;

import io.rollcall.benchmarks.experiment.Experiment;
import io.rollcall.benchmarks.experiment.MeasuredValue;
import io.rollcall.benchmarks.machine.Delay;
import io.rollcall.benchmarks.machine.Workers;
import io.rollcall.benchmarks.measure.EurekaEstate.Client;
import io.rollcall.time.TimeSource;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Restarts one of two instances while Spring gateways are calling both instances. Compares the Eureka client with
 * Rollcall.
 */
final class Restart implements Experiment {
    private static final Duration BEFORE = Duration.ofSeconds(5);
    /**
     * How long it takes until a stopped instance has disappeared from all caches. The Eureka server, the Eureka client
     * and the load balancer each have a cache.
     */
    private static final Duration AFTER = Duration.ofSeconds(95);

    private static final Duration PAUSE = Duration.ofMillis(50);
    private static final List<String> METHODS = List.of("GET", "POST");
    private static final HttpClient HTTP = HttpClient.newHttpClient();

    private final TimeSource time = TimeSource.system();
    private volatile boolean over;

    @Override
    public List<MeasuredValue> run(Consumer<String> progress) throws Exception {
        try (EurekaEstate estate = new EurekaEstate()) {
            SpringProcess first = estate.instance("one", 0);
            SpringProcess second = estate.instance("two", 0);
            first.awaitStart();
            second.awaitStart();
            List<SpringProcess> started = new ArrayList<>();
            for (Client client : Client.values()) {
                started.add(estate.gateway(client));
            }
            List<URI> gateways = new ArrayList<>();
            for (SpringProcess gateway : started) {
                gateways.add(URI.create("http://127.0.0.1:" + gateway.awaitPort() + "/users/7"));
                awaitBothInstances(gateways.get(gateways.size() - 1));
            }
            progress.accept("restart: all gateways call both instances");
            Map<Integer, List<MeasuredValue>> seen = new ConcurrentSkipListMap<>();
            Workers.run(gateways.size() + 1, worker -> {
                boolean calls = worker < gateways.size();
                seen.put(worker, calls ? calls(Client.values()[worker], gateways.get(worker)) : restart(estate, first));
            });
            return seen.values().stream().flatMap(List::stream).toList();
        }
    }

    private static void awaitBothInstances(URI gateway) throws IOException, InterruptedException {
        for (Set<String> answers = new HashSet<>(); !answers.containsAll(Set.of("one", "two")); Delay.of(PAUSE)) {
            answers.add(call(gateway, "GET").body());
        }
    }

    private List<MeasuredValue> restart(EurekaEstate estate, SpringProcess instance)
            throws IOException, InterruptedException {
        Delay.of(BEFORE);
        long start = time.nanoTime();
        instance.process().destroy();
        instance.process().waitFor();
        estate.instance("one", instance.awaitPort()).awaitStart();
        MeasuredValue took = reported("restart of one of two instances", (time.nanoTime() - start) / 1e9, "s");
        Delay.of(AFTER);
        over = true;
        return List.of(took);
    }

    /** Makes about 20 calls per second until the experiment ends, alternating between GET and POST. */
    private List<MeasuredValue> calls(Client client, URI gateway) throws IOException, InterruptedException {
        int calls = 0;
        int[] failed = new int[METHODS.size()];
        Set<Long> seconds = new HashSet<>();
        for (; !over; calls++) {
            int method = calls % METHODS.size();
            // The instances respond to every POST with 405, so 405 counts as success. A status of 500 or above means
            // that the gateway could not reach an instance.
            if (call(gateway, METHODS.get(method)).statusCode() >= 500) {
                failed[method]++;
                seconds.add(TimeUnit.NANOSECONDS.toSeconds(time.nanoTime()));
            }
            Delay.of(PAUSE);
        }
        String gets = "failed GETs: " + client.text;
        return List.of(
                reported("calls: " + client.text, calls, ""),
                client == Client.ROLLCALL ? atMost(0, gets, failed[0], "") : reported(gets, failed[0], ""),
                reported("failed POSTs: " + client.text, failed[1], ""),
                reported("seconds with failures: " + client.text, seconds.size(), ""));
    }

    private static HttpResponse<String> call(URI uri, String method) throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(uri)
                .method(method, method.equals("GET") ? BodyPublishers.noBody() : BodyPublishers.ofString("an order"))
                .build();
        return HTTP.send(request, BodyHandlers.ofString());
    }
}
