#!/usr/bin/env bash
# The HttpClient of JDK 17, 25 and 27 over HTTP/1.1, behind the JdkClientHttpRequestFactory of spring-web 7.1.0.
#
# Expected: a streamed request body may be empty.
# Seen: 0.2% to 0.6% of such requests fail with a NullPointerException from inside the JDK. Spring starts to write the body on another thread
# as soon as the client subscribes. An empty body needs no demand, so it can end before the client has stored its subscriber. Reactive
# Streams allows that (rule 2.9). A body with content is not affected.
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
      <groupId>org.springframework</groupId>
      <artifactId>spring-web</artifactId>
      <version>7.1.0</version>
    </dependency>
  </dependencies>
</project>
XML
cat > App.java <<'JAVA'
import com.sun.net.httpserver.HttpServer;
import java.net.InetSocketAddress;
import java.net.http.HttpClient;
import java.util.Set;
import java.util.TreeSet;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.http.client.JdkClientHttpRequestFactory;
import org.springframework.web.client.RestClient;

public class App {
    public static void main(String[] args) throws Exception {
        HttpServer server = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
        server.createContext("/", exchange -> {
            exchange.getRequestBody().readAllBytes();
            exchange.sendResponseHeaders(204, -1);
            exchange.close();
        });
        server.start();

        HttpClient jdkClient = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
        RestClient client = RestClient.builder()
                .baseUrl("http://127.0.0.1:" + server.getAddress().getPort())
                .requestFactory(new JdkClientHttpRequestFactory(jdkClient))
                .build();

        for (String body : new String[] {"tea", ""}) {
            Set<String> results = new TreeSet<>();
            for (int i = 0; i < 20_000; i++) {
                try {
                    var response = client.put().body(stream -> stream.write(body.getBytes())).retrieve().toBodilessEntity();
                    results.add("status " + response.getStatusCode().value());
                } catch (RuntimeException e) {
                    Throwable cause = NestedExceptionUtils.getMostSpecificCause(e);
                    results.add(cause.getClass().getSimpleName() + " in " + cause.getStackTrace()[0].getFileName());
                }
            }
            System.out.println("body \"" + body + "\": " + results);
        }
        System.exit(0);
    }
}
JAVA
mvn -q -B dependency:copy-dependencies -DoutputDirectory=lib
java -XX:-OmitStackTraceInFastThrow -Dsun.net.httpserver.nodelay=true -cp 'lib/*' App.java | tee seen
diff seen - <<'SEEN'
body "tea": [status 204]
body "": [NullPointerException in Http1Exchange.java, status 204]
SEEN
