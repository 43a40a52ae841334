package io.rollcall.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.config.MeterFilter;
import io.micrometer.core.instrument.distribution.DistributionStatisticConfig;
import io.micrometer.core.instrument.observation.DefaultMeterObservationHandler;
import io.micrometer.observation.ObservationRegistry;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.rollcall.Rollcall;
import io.rollcall.testing.HttpInstance;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import okhttp3.Request;
import org.junit.jupiter.api.Test;

/** Checks the numbers of series in docs/reference/metrics.md, and its filter that drops the histograms. */
class SeriesCountTest {
    private static final Path PAGE = Path.of("../../docs/reference/metrics.md");

    private final PrometheusMeterRegistry meters = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);

    @Test
    void serviceHasDocumentedNumberOfSeries() throws IOException {
        List<String> series = callAndScrapeService();

        assertThat(Files.readString(PAGE)).contains("starts with " + series.size() + " Prometheus series");
    }

    @Test
    void filterDropsBucketsButKeepsTimers() throws IOException {
        meters.config().meterFilter(dropRollcallHistograms());

        List<String> series = callAndScrapeService();

        assertThat(series)
                .noneMatch(line -> line.contains("_bucket"))
                .anyMatch(line -> line.startsWith("rollcall_client_attempts_seconds_sum"));
        assertThat(Files.readString(PAGE)).contains("leaves " + series.size() + " series");
    }

    private static MeterFilter dropRollcallHistograms() {
        return new MeterFilter() {
            @Override
            public DistributionStatisticConfig configure(Meter.Id id, DistributionStatisticConfig config) {
                return id.getName().startsWith("rollcall.")
                        ? DistributionStatisticConfig.builder()
                                .serviceLevelObjectives()
                                .build()
                                .merge(config)
                        : config;
            }
        };
    }

    private List<String> callAndScrapeService() throws IOException {
        ObservationRegistry observations = ObservationRegistry.create();
        observations.observationConfig().observationHandler(new DefaultMeterObservationHandler(meters));
        try (HttpInstance instance = HttpInstance.start("users", "u-1");
                Rollcall rollcall = Rollcall.builder()
                        .registry("static:users=" + instance.instance().build().authority())
                        .lookupTimeout(Duration.ofMinutes(1))
                        .listener(RollcallMetrics.of(meters))
                        .callObserver(RollcallObservations.of(observations))
                        .build()) {
            rollcall.httpClient()
                    .newCall(new Request.Builder().url("http://users/").build())
                    .execute()
                    .close();
            return meters.scrape()
                    .lines()
                    .filter(line -> line.contains("service=\"users\""))
                    .toList();
        }
    }
}
