package io.rollcall.benchmarks.measure;

import static io.rollcall.benchmarks.experiment.MeasuredValue.reported;

import io.rollcall.Rollcall;
import io.rollcall.benchmarks.experiment.Experiment;
import io.rollcall.benchmarks.experiment.MeasuredValue;
import io.rollcall.benchmarks.machine.Checkout;
import io.rollcall.benchmarks.machine.Samples;
import io.rollcall.benchmarks.machine.ServerProcess;
import io.rollcall.mock.MockRegistry;
import io.rollcall.mock.upstream.Upstream;
import io.rollcall.time.TimeSource;
import io.undertow.Undertow;
import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Stream;
import okhttp3.OkHttpClient;
import okhttp3.Request;
import okhttp3.Response;
import org.jspecify.annotations.Nullable;

/**
 * Measures the time to start a mock registry, and the time until a caller gets its first response. Both times are
 * dominated by class loading. The baselines are plain Undertow and plain OkHttp. Each measurement runs in a new
 * process.
 */
final class FirstUse implements Experiment {
    private static final int ROUNDS = 9;

    private enum Use {
        UNDERTOW("Undertow"),
        REGISTRY("mock registry startup, vs. Undertow"),
        OKHTTP("OkHttp"),
        ROLLCALL("connection and first response, vs. OkHttp"),
        OTHER_BUILD("first response with the other build");

        private final String text;

        Use(String text) {
            this.text = text;
        }
    }

    private final @Nullable Path other;

    /**
     * Creates the experiment.
     *
     * @param other the checkout of another build to compare with, or null
     */
    FirstUse(@Nullable Path other) {
        this.other = other;
    }

    /**
     * Performs one operation and prints its duration. The arguments are the operation, the registry URL and the
     * instance URL.
     */
    public static void main(String[] args) throws IOException {
        TimeSource time = TimeSource.system();
        long start = time.nanoTime();
        switch (Use.valueOf(args[0])) {
            case UNDERTOW -> undertow();
            case REGISTRY -> {
                try (MockRegistry registry =
                        MockRegistry.builder().refreshCallers(false).start()) {
                    request(registry.port());
                }
            }
            case OKHTTP -> call(new OkHttpClient(), args[2]);
            case ROLLCALL, OTHER_BUILD -> call(Rollcall.connect(args[1]).httpClient(), "http://user-service/");
        }
        System.out.println(time.nanoTime() - start);
        System.exit(0);
    }

    private static void undertow() throws IOException {
        Undertow server = Undertow.builder()
                .addHttpListener(0, "127.0.0.1")
                .setHandler(exchange -> exchange.getResponseSender().send("ready"))
                .build();
        server.start();
        request(ServerProcess.port(server));
    }

    private static void request(int port) throws IOException {
        try (Socket socket = new Socket("127.0.0.1", port)) {
            socket.getOutputStream()
                    .write("GET /readyz HTTP/1.1\r\nHost: localhost\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
            if (socket.getInputStream().read() < 0) {
                throw new IOException("The server did not respond");
            }
        }
    }

    private static void call(OkHttpClient client, String url) throws IOException {
        try (Response response =
                client.newCall(new Request.Builder().url(url).build()).execute()) {
            response.body().bytes();
        }
    }

    @Override
    public List<MeasuredValue> run(Consumer<String> progress) throws IOException {
        Map<Use, Samples> nanos = new EnumMap<>(Use.class);
        List<Use> uses = Stream.of(Use.values())
                .filter(use -> use != Use.OTHER_BUILD || other != null)
                .toList();
        try (MockRegistry registry =
                        MockRegistry.builder().refreshCallers(false).start();
                Upstream users = registry.upstream("user-service").start()) {
            String instance = users.instance(0).uri() + "/";
            for (int round = 0; round < ROUNDS; round++) {
                for (Use use : uses) {
                    nanos.computeIfAbsent(use, any -> new Samples())
                            .add(inNewProcess(use, registry.uri().toString(), instance));
                }
            }
        }
        progress.accept("first-use: measured in " + ROUNDS * uses.size() + " processes");
        List<MeasuredValue> figures = new ArrayList<>();
        figures.add(figure(Use.REGISTRY, Use.UNDERTOW, nanos).atMost(1.5));
        figures.add(figure(Use.ROLLCALL, Use.OKHTTP, nanos).atMost(1.35));
        if (other != null) {
            figures.add(figure(Use.OTHER_BUILD, Use.OKHTTP, nanos));
        }
        return figures;
    }

    private static MeasuredValue figure(Use use, Use floor, Map<Use, Samples> nanos) {
        return reported(
                        use.text + ", p50",
                        nanos.getOrDefault(use, new Samples()).millis(0.5),
                        "ms")
                .over(nanos.getOrDefault(floor, new Samples()).millis(0.5));
    }

    private long inNewProcess(Use use, String registry, String instance) throws IOException {
        List<String> command = use == Use.OTHER_BUILD && other != null
                ? Checkout.command(ServerProcess.java(FirstUse.class, Use.ROLLCALL, registry, instance), other)
                : ServerProcess.java(FirstUse.class, use, registry, instance);
        Process process = new ProcessBuilder(command)
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
        try (InputStream out = process.getInputStream()) {
            return Long.parseLong(new String(out.readAllBytes(), StandardCharsets.US_ASCII).strip());
        }
    }
}
