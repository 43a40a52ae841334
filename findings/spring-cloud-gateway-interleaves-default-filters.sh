#!/usr/bin/env bash
# Spring Cloud Gateway (WebFlux, Spring Cloud 2025.1.5) numbers the default filters and a route's filters separately, and then sorts them together.
# Whether a route can set a header that a default filter removes therefore depends on the position of that default filter.
#
# Expected: all default filters run before the route's filters, so the service gets both headers that the routes set.
# Seen: the header of the first default filter arrives, but the second default filter removes the header that the route has just set.
set -euo pipefail

dir=$(mktemp -d)
trap 'rm -rf "$dir"' EXIT
cd "$dir"

cat > seen.expected <<'SEEN'
x-first: set-by-route
x-second: null
SEEN
cat > pom.xml <<'XML'
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>org.springframework.boot</groupId>
    <artifactId>spring-boot-starter-parent</artifactId>
    <version>4.1.3</version>
  </parent>
  <groupId>finding</groupId>
  <artifactId>finding</artifactId>
  <version>1</version>
  <dependencyManagement>
    <dependencies>
      <dependency>
        <groupId>org.springframework.cloud</groupId>
        <artifactId>spring-cloud-dependencies</artifactId>
        <version>2025.1.5</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
    </dependencies>
  </dependencyManagement>
  <dependencies>
    <dependency>
      <groupId>org.springframework.cloud</groupId>
      <artifactId>spring-cloud-starter-gateway-server-webflux</artifactId>
    </dependency>
  </dependencies>
</project>
XML
cat > application.yaml <<'YAML'
server: {address: 127.0.0.1, port: 0}
logging.level.root: "off"
spring.main.banner-mode: "off"
spring.cloud.gateway.server.webflux:
  default-filters:
    - RemoveRequestHeader=x-first
    - RemoveRequestHeader=x-second
  routes:
    - id: first
      uri: ${service}
      predicates: [Path=/x-first]
      filters: ["SetRequestHeader=x-first, set-by-route"]
    - id: second
      uri: ${service}
      predicates: [Path=/x-second]
      filters: ["SetRequestHeader=x-second, set-by-route"]
YAML
cat > Finding.java <<'JAVA'
import com.sun.net.httpserver.HttpServer;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.List;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;

@EnableAutoConfiguration
public class Finding {
    public static void main(String[] args) throws Exception {
        HttpServer service = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
        service.createContext("/", exchange -> {
            String header = exchange.getRequestURI().getPath().substring(1);
            System.out.println(header + ": " + exchange.getRequestHeaders().getFirst(header));
            exchange.sendResponseHeaders(204, -1);
            exchange.close();
        });
        service.start();
        try (var gateway = SpringApplication.run(Finding.class, "--service=http://127.0.0.1:" + service.getAddress().getPort())) {
            String port = gateway.getEnvironment().getProperty("local.server.port");
            for (String header : List.of("x-first", "x-second")) {
                URI.create("http://127.0.0.1:" + port + "/" + header).toURL().openStream().close();
            }
        } finally {
            service.stop(0);
        }
    }
}
JAVA
mvn -q -B dependency:copy-dependencies -DoutputDirectory=lib
javac -proc:none -cp 'lib/*' Finding.java
java -cp '.:lib/*' Finding | tee seen
diff seen seen.expected
