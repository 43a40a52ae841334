#!/usr/bin/env bash
# Apache HttpClient 5.6.5 (org.apache.httpcomponents.client5:httpclient5), with its defaults: a POST that gets status 429 or
# 503 is sent again, although the response has no Retry-After header.
#
# Expected: one POST. The default retry strategy checks whether the method is idempotent after an I/O error, and RFC 9110,
# 9.2.2, advises against any automatic retry of a POST. A proxy can respond with 503 after the server has done the work.
# Seen: the server reads the POST twice, and the caller sees only the second response. disableAutomaticRetries() prevents that.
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
      <groupId>org.apache.httpcomponents.client5</groupId>
      <artifactId>httpclient5</artifactId>
      <version>5.6.5</version>
    </dependency>
  </dependencies>
</project>
XML
cat > Finding.java <<'JAVA'
import com.sun.net.httpserver.HttpServer;
import java.net.InetSocketAddress;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.hc.client5.http.classic.methods.HttpPost;
import org.apache.hc.client5.http.impl.classic.CloseableHttpClient;
import org.apache.hc.client5.http.impl.classic.HttpClients;
import org.apache.hc.core5.http.io.entity.StringEntity;

public class Finding {
    public static void main(String[] args) throws Exception {
        for (int status : new int[] {429, 502, 503}) {
            sendPost("defaults", HttpClients.createDefault(), status);
        }
        sendPost("no retries", HttpClients.custom().disableAutomaticRetries().build(), 503);
    }

    static void sendPost(String label, CloseableHttpClient client, int firstStatus) throws Exception {
        AtomicInteger posts = new AtomicInteger();
        HttpServer server = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
        server.createContext("/", exchange -> {
            exchange.getRequestBody().readAllBytes();
            exchange.sendResponseHeaders(posts.incrementAndGet() == 1 ? firstStatus : 200, -1);
            exchange.close();
        });
        server.start();
        try (client) {
            HttpPost post = new HttpPost("http://127.0.0.1:" + server.getAddress().getPort() + "/orders");
            post.setEntity(new StringEntity("order"));
            int status = client.execute(post, response -> response.getCode());
            System.out.println(label + ", " + firstStatus + ": server read " + posts + ", caller got " + status);
        } finally {
            server.stop(0);
        }
    }
}
JAVA
mvn -q -B dependency:copy-dependencies -DoutputDirectory=lib
java -cp 'lib/*' Finding.java | tee seen
diff seen - <<'SEEN'
defaults, 429: server read 2, caller got 200
defaults, 502: server read 1, caller got 502
defaults, 503: server read 2, caller got 200
no retries, 503: server read 1, caller got 503
SEEN
