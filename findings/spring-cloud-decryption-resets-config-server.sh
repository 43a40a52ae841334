#!/usr/bin/env bash
# Spring Cloud Config 5.0.7 with a bootstrap context (Commons 5.0.5, Spring Boot 4.1.3): an application discovers its
# config server, and also has a spring.cloud.config.uri.
#
# Expected: the configuration comes from the discovered server, whether or not an unrelated property is encrypted.
# Seen: with one {cipher} value, the client drops the discovered address and asks spring.cloud.config.uri.
set -euo pipefail

dir=$(mktemp -d)
trap 'rm -rf "$dir"' EXIT
cd "$dir"

cat > pom.xml <<'XML'
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>org.springframework.boot</groupId>
    <artifactId>spring-boot-starter-parent</artifactId>
    <version>4.1.3</version>
    <relativePath/>
  </parent>
  <artifactId>finding</artifactId>
  <dependencies>
    <dependency>
      <groupId>org.springframework.cloud</groupId>
      <artifactId>spring-cloud-starter-config</artifactId>
      <version>5.0.7</version>
    </dependency>
  </dependencies>
</project>
XML
cat > App.java <<'JAVA'
import java.util.List;
import org.springframework.boot.SpringApplication;
import org.springframework.cloud.client.DefaultServiceInstance;
import org.springframework.cloud.config.client.ConfigServerInstanceProvider;
import org.springframework.cloud.context.encrypt.EncryptorFactory;
import org.springframework.context.annotation.Bean;

public class App {
    static class Discovery {
        @Bean
        ConfigServerInstanceProvider.Function lookup() {
            return service -> List.of(new DefaultServiceInstance("c-1", service, "127.0.0.1", 1, false));
        }
    }

    public static void main(String[] args) {
        for (String value : List.of("plain", "{cipher}" + new EncryptorFactory().create("example").encrypt("secret"))) {
            SpringApplication.run(App.class, "--spring.cloud.bootstrap.enabled=true", "--spring.cloud.bootstrap.sources=App$Discovery",
                    "--spring.cloud.config.discovery.enabled=true", "--spring.cloud.config.uri=http://127.0.0.1:2",
                    "--encrypt.key=example", "--unrelated=" + value).close();
        }
    }
}
JAVA
mvn -q -B dependency:copy-dependencies -DoutputDirectory=lib
javac -proc:none -cp 'lib/*' -d classes App.java
java -cp 'classes:lib/*' App > log
grep -oE 'Fetching config from server at : http://[0-9.:]+' log | tee seen
diff seen - <<'SEEN'
Fetching config from server at : http://127.0.0.1:1
Fetching config from server at : http://127.0.0.1:2
SEEN
