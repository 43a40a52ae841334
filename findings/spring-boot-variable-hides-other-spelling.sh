#!/usr/bin/env bash
# Spring Boot 4.1.3, binding Spring Cloud LoadBalancer's settings for the client user-service from environment variables.
#
# Expected: a variable applies regardless of the variables for other settings.
# Seen: …_USER_SERVICE_RETRY_ENABLED=false disables the retries. If another setting of that client is spelled
# …_USERSERVICE_…, the retries are enabled again, without a warning. Boot caches that "userservice.retry" has no
# properties, and that name equals "user-service.retry".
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
      <groupId>org.springframework.boot</groupId>
      <artifactId>spring-boot-starter-restclient</artifactId>
      <version>4.1.3</version>
    </dependency>
    <dependency>
      <groupId>org.springframework.cloud</groupId>
      <artifactId>spring-cloud-commons</artifactId>
      <version>5.0.5</version>
    </dependency>
  </dependencies>
</project>
XML
cat > App.java <<'JAVA'
import java.util.Map;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.cloud.client.loadbalancer.LoadBalancerClientsProperties;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.StandardEnvironment;

public class App {
    public static void main(String[] args) {
        var environment = new StandardEnvironment();
        environment.getPropertySources().addLast(new MapPropertySource(
                "file", Map.of("spring.cloud.loadbalancer.clients.user-service.hint-header-name", "x-hint")));
        var client = Binder.get(environment).bind("spring.cloud.loadbalancer", LoadBalancerClientsProperties.class)
                .get().getClients().get("user-service");
        System.out.println(args[0] + ": retries " + client.getRetry().isEnabled() + ", header " + client.getHintHeaderName());
    }
}
JAVA
mvn -q -B dependency:copy-dependencies -DoutputDirectory=lib
export SPRING_CLOUD_LOADBALANCER_CLIENTS_USER_SERVICE_RETRY_ENABLED=false
{
  SPRING_CLOUD_LOADBALANCER_CLIENTS_USER_SERVICE_HINT_HEADER_NAME=x-lane java -cp 'lib/*' App.java alike
  SPRING_CLOUD_LOADBALANCER_CLIENTS_USERSERVICE_HINTHEADERNAME=x-lane java -cp 'lib/*' App.java mixed
} | tee seen
diff seen - <<'SEEN'
alike: retries false, header x-lane
mixed: retries true, header x-lane
SEEN
