#!/usr/bin/env bash
# OkHttp 5.5.1 (com.squareup.okhttp3:okhttp-jvm): a pool that an interceptor sets with Chain.withConnectionPool keeps its closed
# connections, and counts them as idle. The same pool set with OkHttpClient.Builder.connectionPool removes them immediately.
#
# Expected: no pooled connection after 20 responses with "Connection: close", whichever way the pool was set.
# Seen: 0 with the builder, and 20 with the interceptor.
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
      <groupId>com.squareup.okhttp3</groupId>
      <artifactId>okhttp-jvm</artifactId>
      <version>5.5.1</version>
    </dependency>
    <dependency>
      <groupId>com.squareup.okhttp3</groupId>
      <artifactId>mockwebserver3</artifactId>
      <version>5.5.1</version>
    </dependency>
  </dependencies>
</project>
XML
cat > Finding.java <<'JAVA'
import java.net.InetAddress;
import java.util.concurrent.TimeUnit;
import mockwebserver3.MockResponse;
import mockwebserver3.MockWebServer;
import okhttp3.ConnectionPool;
import okhttp3.OkHttpClient;
import okhttp3.Request;
import okhttp3.Response;

public class Finding {
    public static void main(String[] args) throws Exception {
        ConnectionPool first = new ConnectionPool(100, 5, TimeUnit.MINUTES);
        run("builder", first, new OkHttpClient.Builder().connectionPool(first).build());

        ConnectionPool second = new ConnectionPool(100, 5, TimeUnit.MINUTES);
        run("interceptor", second, new OkHttpClient.Builder()
                .addInterceptor(chain -> chain.withConnectionPool(second).proceed(chain.request()))
                .build());
    }

    static void run(String name, ConnectionPool pool, OkHttpClient client) throws Exception {
        try (MockWebServer server = new MockWebServer()) {
            server.start(InetAddress.getLoopbackAddress(), 0);
            for (int i = 0; i < 20; i++) {
                server.enqueue(new MockResponse.Builder().addHeader("Connection", "close").body("ok").build());
                try (Response response = client.newCall(new Request.Builder().url(server.url("/")).build()).execute()) {
                    response.body().string();
                }
            }
            Thread.sleep(1_000);
            System.out.println(name + ": " + pool.connectionCount() + " connections, " + pool.idleConnectionCount() + " idle");
        }
    }
}
JAVA
mvn -q -B dependency:copy-dependencies -DoutputDirectory=lib
java -cp 'lib/*' Finding.java | tee seen
diff seen - <<'SEEN'
builder: 0 connections, 0 idle
interceptor: 20 connections, 20 idle
SEEN
