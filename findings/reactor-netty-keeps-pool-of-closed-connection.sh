#!/usr/bin/env bash
# Reactor Netty 1.3.9.
#
# Expected: disposeInactivePoolsInBackground removes the pool of a server that has stopped and has closed its connection.
# Seen: the pool stays, unless evictInBackground is set too. A client that calls changing addresses therefore keeps a pool for each one.
set -euo pipefail

dir=$(mktemp -d)
trap 'rm -rf "$dir"' EXIT
cd "$dir"

cat > pom.xml <<'XML'
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <groupId>finding</groupId>
  <artifactId>finding</artifactId>
  <version>1</version>
  <dependencies>
    <dependency>
      <groupId>io.projectreactor.netty</groupId>
      <artifactId>reactor-netty-http</artifactId>
      <version>1.3.9</version>
    </dependency>
  </dependencies>
</project>
XML
cat > App.java <<'JAVA'
import com.sun.net.httpserver.HttpServer;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import reactor.netty.http.client.HttpClient;
import reactor.netty.resources.ConnectionPoolMetrics;
import reactor.netty.resources.ConnectionProvider;

public class App implements ConnectionProvider.MeterRegistrar {
    final AtomicInteger pools = new AtomicInteger();

    public static void main(String[] args) throws Exception {
        for (boolean evicts : new boolean[] {false, true}) {
            HttpServer server = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
            server.createContext("/", exchange -> {
                exchange.sendResponseHeaders(204, -1);
                exchange.close();
            });
            server.start();
            App counter = new App();
            ConnectionProvider provider = ConnectionProvider.builder("test")
                    .metrics(true, () -> counter)
                    .disposeInactivePoolsInBackground(Duration.ofSeconds(1), Duration.ofSeconds(5))
                    .evictInBackground(Duration.ofSeconds(evicts ? 1 : 0))
                    .build();
            HttpClient.create(provider).get().uri("http://127.0.0.1:" + server.getAddress().getPort()).responseContent().blockLast();
            Thread.sleep(1_000);
            server.stop(0);
            Thread.sleep(15_000);
            System.out.println("SEEN evictInBackground " + evicts + ": " + counter.pools + " pools");
        }
        System.exit(0);
    }

    @Override
    public void registerMetrics(String name, String id, SocketAddress address, ConnectionPoolMetrics metrics) {
        pools.incrementAndGet();
    }

    @Override
    public void deRegisterMetrics(String name, String id, SocketAddress address) {
        pools.decrementAndGet();
    }
}
JAVA
mvn -q -B dependency:copy-dependencies -DoutputDirectory=lib
java -cp 'lib/*' App.java > log 2>&1 || { cat log >&2; exit 1; }
sed -n 's/^SEEN //p' log | tee seen
diff seen - <<'SEEN'
evictInBackground false: 1 pools
evictInBackground true: 0 pools
SEEN
