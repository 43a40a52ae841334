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
    private static final Duration RESTART_DELAY = Duration.ofSeconds(5);
    /**
     * How long it takes until a stopped instance has disappeared from all caches. The Eureka server, the Eureka client
     * and the load balancer each have a cache.
     */
    private static final Duration CACHE_EXPIRY_TIME = Duration.ofSeconds(95);

    private static final Duration CALL_INTERVAL = Duration.ofMillis(50);
    private static final List<String> METHODS = List.of("GET", "POST");
    private static final HttpClient HTTP = HttpClient.newHttpClient();

    private final TimeSource time = TimeSource.system();
    private volatile boolean finished;

    @Override
    public List<MeasuredValue> run(Consumer<String> progress) throws Exception {
        try (EurekaEstate estate = new EurekaEstate()) {
            SpringProcess firstInstance = estate.startInstance("one", 0);
            SpringProcess secondInstance = estate.startInstance("two", 0);
            firstInstance.awaitStart();
            secondInstance.awaitStart();
            List<SpringProcess> gatewayProcesses = new ArrayList<>();
            for (Client client : Client.values()) {
                gatewayProcesses.add(estate.startGateway(client));
            }
            List<URI> gateways = new ArrayList<>();
            for (SpringProcess gateway : gatewayProcesses) {
                gateways.add(URI.create("http://127.0.0.1:" + gateway.awaitPort() + "/users/7"));
                awaitBothInstances(gateways.get(gateways.size() - 1));
            }
            progress.accept("restart: all gateways call both instances");
            Map<Integer, List<MeasuredValue>> resultsByWorker = new ConcurrentSkipListMap<>();
            Workers.run(gateways.size() + 1, worker -> {
                boolean isCaller = worker < gateways.size();
                resultsByWorker.put(
                        worker,
                        isCaller
                                ? measureCalls(Client.values()[worker], gateways.get(worker))
                                : restartInstance(estate, firstInstance));
            });
            return resultsByWorker.values().stream().flatMap(List::stream).toList();
        }
    }

    private static void awaitBothInstances(URI gateway) throws IOException, InterruptedException {
        for (Set<String> responseBodies = new HashSet<>();
                !responseBodies.containsAll(Set.of("one", "two"));
                Delay.sleep(CALL_INTERVAL)) {
            responseBodies.add(call(gateway, "GET").body());
        }
    }

    private List<MeasuredValue> restartInstance(EurekaEstate estate, SpringProcess instance)
            throws IOException, InterruptedException {
        Delay.sleep(RESTART_DELAY);
        long start = time.nanoTime();
        instance.process().destroy();
        instance.process().waitFor();
        estate.startInstance("one", instance.awaitPort()).awaitStart();
        MeasuredValue restartTime = reported("restart of one of two instances", (time.nanoTime() - start) / 1e9, "s");
        Delay.sleep(CACHE_EXPIRY_TIME);
        finished = true;
        return List.of(restartTime);
    }

    /** Makes about 20 calls per second until the experiment ends, alternating between GET and POST. */
    private List<MeasuredValue> measureCalls(Client client, URI gateway) throws IOException, InterruptedException {
        int calls = 0;
        int[] failuresByMethod = new int[METHODS.size()];
        Set<Long> secondsWithFailures = new HashSet<>();
        for (; !finished; calls++) {
            int method = calls % METHODS.size();
            // The instances respond to every POST with 405, so 405 counts as success. A status of 500 or above means
            // that the gateway could not reach an instance.
            if (call(gateway, METHODS.get(method)).statusCode() >= 500) {
                failuresByMethod[method]++;
                secondsWithFailures.add(TimeUnit.NANOSECONDS.toSeconds(time.nanoTime()));
            }
            Delay.sleep(CALL_INTERVAL);
        }
        String failedGetsLabel = "failed GETs: " + client.label;
        return List.of(
                reported("calls: " + client.label, calls, ""),
                client == Client.ROLLCALL
                        ? atMost(0, failedGetsLabel, failuresByMethod[0], "")
                        : reported(failedGetsLabel, failuresByMethod[0], ""),
                reported("failed POSTs: " + client.label, failuresByMethod[1], ""),
                reported("seconds with failures: " + client.label, secondsWithFailures.size(), ""));
    }

    private static HttpResponse<String> call(URI uri, String method) throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(uri)
                .method(method, method.equals("GET") ? BodyPublishers.noBody() : BodyPublishers.ofString("an order"))
                .build();
        return HTTP.send(request, BodyHandlers.ofString());
    }
}
