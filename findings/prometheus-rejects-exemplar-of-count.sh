#!/usr/bin/env bash
# With tracing, Micrometer 1.17.3 adds an exemplar to the _count series of each timer. Prometheus 2.42, which Debian 12 ships, then rejects
# the whole scrape, including the series without an exemplar. The script needs Debian 12's package sources.
#
# Expected: Prometheus stores the series, and at most ignores the exemplar.
# Seen: the target is down, and none of its series is stored. The same application without tracing is up.
set -euo pipefail

dir=$(mktemp -d)
trap 'rm -rf "$dir"' EXIT
cd "$dir"

cat > seen.expected <<'SEEN'
plain: up 1, queue_size 7
traced: up 0, queue_size none
metric name calls_seconds_count does not support exemplars
SEEN
cat > pom.xml <<'XML'
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <groupId>finding</groupId>
  <artifactId>finding</artifactId>
  <version>1</version>
  <dependencies>
    <dependency>
      <groupId>io.micrometer</groupId>
      <artifactId>micrometer-registry-prometheus</artifactId>
      <version>1.17.3</version>
    </dependency>
  </dependencies>
</project>
XML
cat > Finding.java <<'JAVA'
import com.sun.net.httpserver.HttpServer;
import io.micrometer.core.instrument.Clock;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import io.prometheus.metrics.tracer.common.SpanContext;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;

public class Finding {
    static final String FORMAT = "application/openmetrics-text; version=1.0.0; charset=utf-8";
    static int port;

    static class SampledSpan implements SpanContext {
        public String getCurrentTraceId() { return "0af7651916cd43dd8448eb211c80319c"; }
        public String getCurrentSpanId() { return "b7ad6b7169203331"; }
        public boolean isCurrentSpanSampled() { return true; }
        public void markCurrentSpanAsExemplar() {}
    }

    public static void main(String[] args) throws Exception {
        try (var socket = new ServerSocket(0)) { port = socket.getLocalPort(); }
        Files.writeString(Path.of("prometheus.yml"), "global: {scrape_interval: 10s}\nscrape_configs:\n"
                + startApplication("plain", null) + startApplication("traced", new SampledSpan()));
        Process prometheus = new ProcessBuilder("root/usr/bin/prometheus", "--config.file=prometheus.yml",
                "--storage.tsdb.path=data", "--web.listen-address=127.0.0.1:" + port, "--log.level=error").inheritIO().start();
        try {
            for (int i = 0; i < 120 && !query("count(up)").equals("2"); i++) Thread.sleep(1000);
            for (String job : List.of("plain", "traced")) {
                String labels = "%7Bjob=%22" + job + "%22%7D";
                System.out.println(job + ": up " + query("up" + labels) + ", queue_size " + query("queue_size" + labels));
            }
            System.out.println(find("targets", "\"lastError\":\"([^\"]+)"));
        } finally {
            prometheus.destroyForcibly().waitFor();
        }
        System.exit(0);
    }

    static String startApplication(String job, SpanContext span) throws Exception {
        var meters = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT, new PrometheusRegistry(), Clock.SYSTEM, span);
        Gauge.builder("queue.size", () -> 7).register(meters);
        meters.timer("calls").record(Duration.ofMillis(20));
        var server = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
        server.createContext("/metrics", exchange -> {
            try (exchange) {
                exchange.getResponseHeaders().set("Content-Type", FORMAT);
                exchange.sendResponseHeaders(200, 0);
                meters.scrape(exchange.getResponseBody(), FORMAT);
            }
        });
        server.start();
        return "- {job_name: " + job + ", static_configs: [{targets: ['127.0.0.1:" + server.getAddress().getPort() + "']}]}\n";
    }

    static String query(String expression) {
        return find("query?query=" + expression, "\"value\":\\[[^,]+,\"([^\"]+)");
    }

    static String find(String path, String regex) {
        try (var body = URI.create("http://127.0.0.1:" + port + "/api/v1/" + path).toURL().openStream()) {
            var matcher = Pattern.compile(regex).matcher(new String(body.readAllBytes()));
            return matcher.find() ? matcher.group(1) : "none";
        } catch (java.io.IOException e) {
            return "not started";
        }
    }
}
JAVA
mkdir -p lists/partial
apt=(apt-get -qq -o Dir::State::lists="$dir/lists" -o Dir::Cache="$dir" -o APT::Sandbox::User="$(id -un)")
"${apt[@]}" update
"${apt[@]}" download 'prometheus=2.42.0+ds-5+deb12u1'
dpkg -x prometheus_*.deb root
mvn -q -B dependency:copy-dependencies -DoutputDirectory=lib
java -cp 'lib/*' Finding.java | tee seen
diff seen seen.expected
