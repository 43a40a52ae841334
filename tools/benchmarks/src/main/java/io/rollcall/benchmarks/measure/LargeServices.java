package io.rollcall.benchmarks.measure;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.rollcall.Rollcall;
import io.rollcall.benchmarks.experiment.Experiment;
import io.rollcall.benchmarks.experiment.MeasuredValue;
import io.rollcall.benchmarks.machine.Samples;
import io.rollcall.benchmarks.machine.ServerProcess;
import io.rollcall.benchmarks.machine.Spent;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import okhttp3.ConnectionPool;
import okhttp3.OkHttpClient;
import okhttp3.Request;
import org.apache.hc.client5.http.classic.methods.HttpGet;
import org.apache.hc.client5.http.impl.classic.CloseableHttpClient;
import org.apache.hc.client5.http.impl.classic.HttpClients;
import org.apache.hc.client5.http.impl.io.PoolingHttpClientConnectionManagerBuilder;
import org.apache.hc.core5.http.io.entity.EntityUtils;

/**
 * Measures how the CPU time of a call grows with the number of instances. One thread calls through each client in turn.
 * The plain clients pick an address at random. The instances run in another process, so every thread of this process
 * counts. Each process needs about 10,000 file descriptors.
 */
final class LargeServices implements Experiment {
    private static final int MAX_INSTANCES = 2_000;
    private static final List<Integer> SIZES = List.of(3, 1_000, MAX_INSTANCES);
    private static final int JIT_WARM_UP_CALLS = 50_000;
    private static final int WARM_UP_CALLS = 12_000;
    private static final int ROUNDS = 7;
    private static final int CALLS_PER_ROUND = 2_000;

    /** A client must not lose its connections while the other clients take their turns. */
    private static final Duration KEEP_ALIVE = Duration.ofMinutes(10);

    private static final Request SERVICE_REQUEST =
            new Request.Builder().url("http://users/").build();

    /** Makes one call, and returns the response body. */
    private interface Sender {
        String send() throws IOException, InterruptedException;
    }

    @Override
    public List<MeasuredValue> run(Consumer<String> progress) throws Exception {
        List<MeasuredValue> values = new ArrayList<>();
        for (int size : SIZES) {
            progress.accept("calls: " + size + " instances");
            try (ServerProcess server = ServerProcess.start(ManyInstances.class, size)) {
                values.addAll(compareClients(ManyInstances.fetchUrls(server)));
            }
        }
        return values;
    }

    private static List<MeasuredValue> compareClients(List<URI> urls) throws IOException, InterruptedException {
        String addresses = urls.stream().map(URI::getAuthority).collect(Collectors.joining(","));
        Random random = new Random(1);
        Supplier<URI> nextUrl = () -> urls.get(random.nextInt(urls.size()));
        ConnectionPool singlePool = new ConnectionPool(1_024, KEEP_ALIVE.toSeconds(), TimeUnit.SECONDS);
        HttpClient jdkClient =
                HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
        try (Rollcall rollcall = Rollcall.builder()
                        .registry("static:users=" + addresses)
                        .keepAlive(KEEP_ALIVE)
                        .build();
                CloseableHttpClient apacheClient = createApacheClient()) {
            Client balanced = Client.of(rollcall.httpClient());
            Client unpartitioned = Client.of(rollcall.httpClient()
                    .newBuilder()
                    .connectionPool(singlePool)
                    .build());
            Client jdk = new Client(() -> jdkClient
                    .send(HttpRequest.newBuilder(nextUrl.get()).build(), BodyHandlers.ofString())
                    .body());
            Client apache = new Client(() -> apacheClient.execute(
                    new HttpGet(nextUrl.get()),
                    response -> EntityUtils.toString(response.getEntity(), UTF_8, Integer.MAX_VALUE)));
            List<Client> clients = List.of(balanced, unpartitioned, jdk, apache);
            for (Client client : clients) {
                client.sendCalls(urls.size() == SIZES.get(0) ? JIT_WARM_UP_CALLS : WARM_UP_CALLS);
            }
            for (int round = 0; round < ROUNDS; round++) {
                for (Client client : clients) {
                    client.measureRound();
                }
            }
            return summarize(urls.size(), balanced, unpartitioned, jdk, apache);
        } finally {
            singlePool.evictAll();
        }
    }

    private static CloseableHttpClient createApacheClient() {
        return HttpClients.custom()
                .setConnectionManager(PoolingHttpClientConnectionManagerBuilder.create()
                        .setMaxConnTotal(MAX_INSTANCES)
                        .build())
                .build();
    }

    private static List<MeasuredValue> summarize(
            int size, Client balanced, Client unpartitioned, Client jdk, Client apache) {
        String prefix = size + " instances, ";
        MeasuredValue singlePoolRatio = balanced.compareCpuTime(prefix + "CPU against a single pool", unpartitioned);
        MeasuredValue jdkRatio = balanced.compareCpuTime(prefix + "CPU against the JDK's client", jdk);
        return List.of(
                size == MAX_INSTANCES ? singlePoolRatio.atMost(0.33) : singlePoolRatio,
                size == MAX_INSTANCES ? jdkRatio.atMost(0.6) : jdkRatio,
                balanced.compareCpuTime(prefix + "CPU against Apache's client", apache),
                MeasuredValue.atMost(5, prefix + "calls that connect", balanced.connectPercent(), "%"),
                MeasuredValue.reported(
                        prefix + "calls that connect with a single pool", unpartitioned.connectPercent(), "%"));
    }

    /** A client and its measurements. */
    private static final class Client {
        private final Sender sender;
        private final Samples cpuNanosPerCall = new Samples();
        private int connectCount;

        Client(Sender sender) {
            this.sender = sender;
        }

        static Client of(OkHttpClient client) {
            return new Client(
                    () -> client.newCall(SERVICE_REQUEST).execute().body().string());
        }

        /** Returns how many of the calls opened a connection. */
        int sendCalls(int count) throws IOException, InterruptedException {
            int newConnections = 0;
            for (int call = 0; call < count; call++) {
                newConnections += sender.send().equals(ManyInstances.NEW_CONNECTION) ? 1 : 0;
            }
            return newConnections;
        }

        void measureRound() throws IOException, InterruptedException {
            Consumption initialBackgroundUsage = Consumption.snapshot();
            Spent initialCallerUsage = Spent.now();
            connectCount += sendCalls(CALLS_PER_ROUND);
            long callerNanos = Spent.now().since(initialCallerUsage).cpuNanos();
            long backgroundNanos =
                    Consumption.snapshot().since(initialBackgroundUsage).nanos(Consumption.Owner.CALLER);
            cpuNanosPerCall.add((callerNanos + backgroundNanos) / CALLS_PER_ROUND);
        }

        MeasuredValue compareCpuTime(String figure, Client baseline) {
            return MeasuredValue.reported(figure, cpuNanosPerCall.micros(0.5), "µs")
                    .withBaseline(baseline.cpuNanosPerCall.micros(0.5));
        }

        double connectPercent() {
            return 100.0 * connectCount / (ROUNDS * CALLS_PER_ROUND);
        }
    }
}
