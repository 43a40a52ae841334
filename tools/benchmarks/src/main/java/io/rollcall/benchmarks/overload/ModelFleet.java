package io.rollcall.benchmarks.overload;

import static io.rollcall.benchmarks.experiment.MeasuredValue.atLeast;
import static io.rollcall.benchmarks.experiment.MeasuredValue.atMost;
import static io.rollcall.benchmarks.experiment.MeasuredValue.reported;

import io.rollcall.Rollcall;
import io.rollcall.ai.Models;
import io.rollcall.benchmarks.experiment.Experiment;
import io.rollcall.benchmarks.experiment.MeasuredValue;
import io.rollcall.benchmarks.machine.Samples;
import io.rollcall.benchmarks.machine.Workers;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import okhttp3.MediaType;
import okhttp3.OkHttpClient;
import okhttp3.Request;
import okhttp3.RequestBody;
import okhttp3.Response;

/**
 * Runs two experiments with three servers of one AI model. In the first experiment, each server caches the prompt
 * prefixes of its last 10 conversations. A request that hits the cache is 10 times faster. In the second experiment,
 * five callers share the servers, and every sixth request is slow. Each server then accepts only two concurrent
 * requests.
 */
final class ModelFleet implements Experiment {
    private static final int SERVERS = 3;
    private static final int CONVERSATIONS = 24;
    private static final int TURNS = 10;
    private static final int FOLLOW_UP_REQUESTS = CONVERSATIONS * (TURNS - 1);
    private static final int CALLERS = 5;
    private static final int REQUESTS = 300;

    /**
     * A client of the model. If the client does not balance requests itself, {@code url} selects the server for each
     * request.
     */
    private record ModelClient(String name, OkHttpClient client, IntFunction<String> url, Samples latencies) {

        boolean isRollcall() {
            return name.equals("Rollcall");
        }

        boolean sendPrompt(int requestNumber, String messages) throws IOException {
            long start = System.nanoTime();
            RequestBody body = RequestBody.create(
                    "{\"model\":\"m\",\"messages\":[" + messages + "]}", MediaType.get("application/json"));
            Request request = new Request.Builder()
                    .url(url.apply(requestNumber) + "/v1/chat/completions")
                    .post(body)
                    .build();
            try (Response response = client.newCall(request).execute()) {
                latencies.add(System.nanoTime() - start);
                return response.isSuccessful();
            }
        }
    }

    private interface Scenario {
        List<MeasuredValue> measure(ModelClient client, List<ModelServer> servers) throws Exception;
    }

    @Override
    public List<MeasuredValue> run(Consumer<String> progress) throws Exception {
        List<MeasuredValue> values = new ArrayList<>();
        values.addAll(runWithEachClient(ModelFleet::measureConversations, Integer.MAX_VALUE));
        progress.accept("models: conversations");
        values.addAll(runWithEachClient(ModelFleet::measureFullServers, 2));
        progress.accept("models: full servers");
        return values;
    }

    /** Runs the experiment {@code scenario} with each client. Each client gets new servers with empty caches. */
    private static List<MeasuredValue> runWithEachClient(Scenario scenario, int maxConcurrency) throws Exception {
        List<MeasuredValue> values = new ArrayList<>();
        for (int kind = 0; kind < 3; kind++) {
            List<ModelServer> servers = new ArrayList<>();
            for (int i = 0; i < SERVERS; i++) {
                servers.add(new ModelServer(maxConcurrency));
            }
            String registry = "static:llama="
                    + String.join(
                            ",", servers.stream().map(ModelServer::address).toList());
            try (Rollcall modelRollcall = Rollcall.builder()
                            .registry(registry)
                            .service("llama", Models.policy())
                            .build();
                    Rollcall defaultRollcall = Rollcall.connect(registry)) {
                ModelClient client = switch (kind) {
                    case 0 ->
                        new ModelClient(
                                "Rollcall", Models.httpClient(modelRollcall), i -> "http://llama", new Samples());
                    case 1 ->
                        new ModelClient(
                                "least-request", defaultRollcall.httpClient(), i -> "http://llama", new Samples());
                    default ->
                        new ModelClient(
                                "round robin",
                                new OkHttpClient(),
                                i -> "http://" + servers.get(i % SERVERS).address(),
                                new Samples());
                };
                values.addAll(scenario.measure(client, servers));
            } finally {
                servers.forEach(ModelServer::close);
            }
        }
        return values;
    }

    private static List<MeasuredValue> measureConversations(ModelClient client, List<ModelServer> servers)
            throws Exception {
        AtomicInteger requestNumber = new AtomicInteger();
        Workers.run(CONVERSATIONS, conversation -> {
            StringBuilder messages = new StringBuilder(message("talk " + conversation));
            for (int turn = 0; turn < TURNS; turn++) {
                client.sendPrompt(requestNumber.getAndIncrement(), messages.toString());
                messages.append(',').append(message("turn " + turn));
            }
        });
        double hitPercent =
                100.0 * servers.stream().mapToInt(ModelServer::cacheHits).sum() / FOLLOW_UP_REQUESTS;
        double mean = CONVERSATIONS * (double) TURNS / SERVERS;
        double peakToMean =
                servers.stream().mapToInt(ModelServer::servedRequests).max().orElse(0) / mean;
        MeasuredValue median = reported(
                "median latency in a conversation: " + client.name(),
                client.latencies().millis(0.5),
                "ms");
        String hitsLabel = "prefix cache hits: " + client.name();
        String shareLabel = "busiest server vs. the mean: " + client.name();
        return client.isRollcall()
                ? List.of(atLeast(85, hitsLabel, hitPercent, "%"), atMost(1.3, shareLabel, peakToMean, "×"), median)
                : List.of(reported(hitsLabel, hitPercent, "%"), reported(shareLabel, peakToMean, "×"), median);
    }

    private static List<MeasuredValue> measureFullServers(ModelClient client, List<ModelServer> servers)
            throws Exception {
        AtomicInteger failures = new AtomicInteger();
        Workers.run(CALLERS, caller -> {
            for (int i = caller; i < REQUESTS; i += CALLERS) {
                boolean succeeded = client.sendPrompt(i, message((i % 6 == 0 ? "long " : "short ") + i));
                failures.addAndGet(succeeded ? 0 : 1);
            }
        });
        String figure = "failed while slots were free: " + client.name();
        return List.of(
                client.isRollcall() ? atMost(0, figure, failures.get(), "") : reported(figure, failures.get(), ""));
    }

    private static String message(String text) {
        return "{\"role\":\"user\",\"content\":\"" + text + "\"}";
    }
}
