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
    private static final int FOLLOWING = CONVERSATIONS * (TURNS - 1);
    private static final int CALLERS = 5;
    private static final int QUESTIONS = 300;

    /**
     * A client of the model. If the client does not balance requests itself, {@code url} selects the server for each
     * request.
     */
    private record Asker(String name, OkHttpClient client, IntFunction<String> url, Samples times) {

        boolean isOurs() {
            return name.equals("Rollcall");
        }

        boolean ask(int number, String messages) throws IOException {
            long start = System.nanoTime();
            RequestBody body = RequestBody.create(
                    "{\"model\":\"m\",\"messages\":[" + messages + "]}", MediaType.get("application/json"));
            Request request = new Request.Builder()
                    .url(url.apply(number) + "/v1/chat/completions")
                    .post(body)
                    .build();
            try (Response response = client.newCall(request).execute()) {
                times.add(System.nanoTime() - start);
                return response.isSuccessful();
            }
        }
    }

    private interface Scene {
        List<MeasuredValue> measure(Asker asker, List<ModelServer> servers) throws Exception;
    }

    @Override
    public List<MeasuredValue> run(Consumer<String> progress) throws Exception {
        List<MeasuredValue> values = new ArrayList<>();
        values.addAll(all(ModelFleet::conversations, Integer.MAX_VALUE));
        progress.accept("models: conversations");
        values.addAll(all(ModelFleet::fullServers, 2));
        progress.accept("models: full servers");
        return values;
    }

    /** Runs the experiment {@code scene} with each client. Each client gets new servers with empty caches. */
    private static List<MeasuredValue> all(Scene scene, int places) throws Exception {
        List<MeasuredValue> values = new ArrayList<>();
        for (int kind = 0; kind < 3; kind++) {
            List<ModelServer> servers = new ArrayList<>();
            for (int i = 0; i < SERVERS; i++) {
                servers.add(new ModelServer(places));
            }
            String registry = "static:llama="
                    + String.join(
                            ",", servers.stream().map(ModelServer::address).toList());
            try (Rollcall models = Rollcall.builder()
                            .registry(registry)
                            .service("llama", Models.policy())
                            .build();
                    Rollcall usual = Rollcall.connect(registry)) {
                Asker asker = switch (kind) {
                    case 0 -> new Asker("Rollcall", Models.httpClient(models), i -> "http://llama", new Samples());
                    case 1 -> new Asker("least-request", usual.httpClient(), i -> "http://llama", new Samples());
                    default ->
                        new Asker(
                                "round robin",
                                new OkHttpClient(),
                                i -> "http://" + servers.get(i % SERVERS).address(),
                                new Samples());
                };
                values.addAll(scene.measure(asker, servers));
            } finally {
                servers.forEach(ModelServer::close);
            }
        }
        return values;
    }

    private static List<MeasuredValue> conversations(Asker asker, List<ModelServer> servers) throws Exception {
        AtomicInteger number = new AtomicInteger();
        Workers.run(CONVERSATIONS, talk -> {
            StringBuilder messages = new StringBuilder(message("talk " + talk));
            for (int turn = 0; turn < TURNS; turn++) {
                asker.ask(number.getAndIncrement(), messages.toString());
                messages.append(',').append(message("turn " + turn));
            }
        });
        double found = 100.0 * servers.stream().mapToInt(ModelServer::found).sum() / FOLLOWING;
        double mean = CONVERSATIONS * (double) TURNS / SERVERS;
        double fullest = servers.stream().mapToInt(ModelServer::answered).max().orElse(0) / mean;
        MeasuredValue median = reported(
                "median latency in a conversation: " + asker.name(),
                asker.times().millis(0.5),
                "ms");
        String prefixes = "prefix cache hits: " + asker.name();
        String share = "busiest server vs. the mean: " + asker.name();
        return asker.isOurs()
                ? List.of(atLeast(85, prefixes, found, "%"), atMost(1.3, share, fullest, "×"), median)
                : List.of(reported(prefixes, found, "%"), reported(share, fullest, "×"), median);
    }

    private static List<MeasuredValue> fullServers(Asker asker, List<ModelServer> servers) throws Exception {
        AtomicInteger failed = new AtomicInteger();
        Workers.run(CALLERS, caller -> {
            for (int i = caller; i < QUESTIONS; i += CALLERS) {
                boolean answered = asker.ask(i, message((i % 6 == 0 ? "long " : "short ") + i));
                failed.addAndGet(answered ? 0 : 1);
            }
        });
        String figure = "failed while slots were free: " + asker.name();
        return List.of(asker.isOurs() ? atMost(0, figure, failed.get(), "") : reported(figure, failed.get(), ""));
    }

    private static String message(String text) {
        return "{\"role\":\"user\",\"content\":\"" + text + "\"}";
    }
}
