package io.rollcall.benchmarks.measure;

import io.rollcall.benchmarks.experiment.Experiment;
import io.rollcall.benchmarks.experiment.MeasuredValue;
import io.rollcall.benchmarks.machine.ServerProcess;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Measures what the deployments of other services cost a {@link WatchingCaller}. The registry is a real Eureka server
 * with its default caches. This class is not thread-safe.
 */
final class EurekaDeltas implements Experiment {
    private static final int SERVICES = 120;
    private static final int INSTANCES = 10 * SERVICES;
    private static final Duration REPLACEMENT_INTERVAL = Duration.ofSeconds(5);
    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    /** An entry like those of Spring Cloud. Its lease needs no heartbeat during the experiment. */
    private static final String ENTRY = """
            {"instance": {"instanceId": "instance-%1$d", "app": "%4$s", "vipAddress": "%2$s", "secureVipAddress": "%2$s",
              "hostName": "127.0.0.1", "ipAddr": "127.0.0.1", "port": {"$": %3$d, "@enabled": "true"}, "status": "UP",
              "homePageUrl": "http://127.0.0.1:%3$d/", "statusPageUrl": "http://127.0.0.1:%3$d/actuator/info",
              "healthCheckUrl": "http://127.0.0.1:%3$d/actuator/health", "leaseInfo": {"durationInSecs": 3600},
              "metadata": {"management.port": "%3$d", "version": "1.0.0", "env": "prod", "zone": "eu-1a"},
              "dataCenterInfo": {"@class": "com.netflix.appinfo.InstanceInfo$DefaultDataCenterInfo", "name": "MyOwn"}}}
            """;

    private final @Nullable Path otherCheckout;
    private int eurekaPort;
    private int replacementCount;

    /** Creates the experiment. {@code otherCheckout} is the checkout of another build to compare with, or null. */
    EurekaDeltas(@Nullable Path otherCheckout) {
        this.otherCheckout = otherCheckout;
    }

    @Override
    public List<MeasuredValue> run(Consumer<String> progress) throws IOException, InterruptedException {
        try (EurekaEstate estate = new EurekaEstate()) {
            eurekaPort = estate.eurekaPort();
            for (int number = 0; number < INSTANCES; number++) {
                register(number);
            }
            String lastInstance = "instance-" + (INSTANCES - 1);
            CallerProcesses callers = CallerProcesses.start(
                    ServerProcess.javaCommand(WatchingCaller.class, eurekaPort, serviceOf(INSTANCES - 1)),
                    otherCheckout);

            progress.accept("eureka-deltas: waiting 3 to 4 min until the first registrations have left the delta");
            while (send(newRequest("delta")).contains(lastInstance)) {
                replaceInstance();
            }
            // The server has just renewed its cache. A later start puts exactly two renewals into the measured minute.
            replaceInstance();
            replaceInstance();

            progress.accept("eureka-deltas: measuring for 1 min");
            callers.closeInput();
            while (callers.caller().isAlive()) {
                replaceInstance();
            }
            return List.of(
                    callers.readFigure("CPU time per minute", "ms"), callers.readFigure("allocation per minute", "MB"));
        }
    }

    /** Replaces an instance of any service but the last, which the callers watch. Then waits for the next turn. */
    private void replaceInstance() throws IOException, InterruptedException {
        int number = replacementCount++;
        register(number + INSTANCES);
        send(newRequest(serviceOf(number).toUpperCase(Locale.ROOT) + "/instance-" + number)
                .DELETE());
        TimeUnit.SECONDS.sleep(REPLACEMENT_INTERVAL.toSeconds());
    }

    private static String serviceOf(int number) {
        return "service-" + number % SERVICES;
    }

    private void register(int number) throws IOException, InterruptedException {
        String application = serviceOf(number).toUpperCase(Locale.ROOT);
        send(newRequest(application)
                .header("Content-Type", "application/json")
                .POST(BodyPublishers.ofString(
                        ENTRY.formatted(number, serviceOf(number), 20_000 + number, application))));
    }

    private HttpRequest.Builder newRequest(String path) {
        return HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + eurekaPort + "/eureka/apps/" + path))
                .header("Accept", "application/json");
    }

    private static String send(HttpRequest.Builder request) throws IOException, InterruptedException {
        HttpResponse<String> response = HTTP.send(request.build(), BodyHandlers.ofString());
        if (response.statusCode() >= 300) {
            throw new IOException("Eureka rejected a request: " + response + " " + response.body());
        }
        return response.body();
    }
}
