package io.rollcall.production;

import static io.rollcall.production.Waits.waitFor;
import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.testing.process.PrometheusServer;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/**
 * A real Prometheus that evaluates the shipped rules with their real durations. The system property
 * {@code production.rules} names another file. Not thread-safe.
 */
final class Pager implements AutoCloseable {
    private static final Path RULES =
            Path.of(System.getProperty("production.rules", "../../docs/observability/rollcall-alerts.yaml"));
    private static final Duration SCRAPE_INTERVAL = Duration.ofSeconds(15);
    private static final Duration PAGE_TIMEOUT = Duration.ofMinutes(3);

    /** The page tells its readers to raise the severity of RollcallSnapshotStale. */
    private static final List<String> PAGING_LABELS =
            List.of("severity='critical'", "alertname='RollcallSnapshotStale'");

    private final PrometheusServer prometheus = PrometheusServer.start(TextFiles.read(RULES), SCRAPE_INTERVAL);

    void scrape(String service, Application application) {
        prometheus.addTarget(service, application.port(), ProductionPage.find("Scrape `(.*?)`"));
    }

    /** Waits for scraped calls, because a Prometheus without data would never page. */
    void awaitCalls() {
        waitFor("calls in Prometheus")
                .until(() -> !prometheus
                        .query("rate(rollcall_client_calls_seconds_count[1m]) > 0")
                        .isEmpty());
    }

    void assertNeverPaged() {
        assertThat(findPages("max_over_time(ALERTS{alertstate='firing', %s}[1h])"))
                .as("pages")
                .isEmpty();
    }

    /** Waits until {@code alert} pages, at most until three minutes after the incident's start. */
    void awaitPage(String alert, Instant incidentStart) {
        assertThat(ProductionPage.TEXT).contains("`" + alert + "`");
        Instant deadline = incidentStart.plus(PAGE_TIMEOUT);
        waitFor(alert)
                .until(() -> currentPages().contains(alert) || Instant.now().isAfter(deadline));
        assertThat(currentPages()).as("pages within %s", PAGE_TIMEOUT).contains(alert);
        System.out.printf(
                "%s had paged after %d s%n",
                alert, Duration.between(incidentStart, Instant.now()).toSeconds());
    }

    void awaitSilence() {
        waitFor("the end of all pages")
                .untilAsserted(() -> assertThat(currentPages()).isEmpty());
    }

    /** Returns the value of a query with one result, or NaN if the query has no result. */
    double evaluate(String query) {
        return Double.parseDouble(prometheus.query(query).at("/0/value/1").asString("NaN"));
    }

    private List<String> currentPages() {
        return findPages("ALERTS{alertstate='firing', %s}");
    }

    private List<String> findPages(String queryFormat) {
        return PAGING_LABELS.stream()
                .flatMap(label -> prometheus.query(queryFormat.formatted(label)).valueStream())
                .map(series -> series.at("/metric/alertname").asString())
                .toList();
    }

    @Override
    public void close() {
        prometheus.close();
    }
}
