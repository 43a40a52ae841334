#!/usr/bin/env bash
# Spring Cloud Consul 5.0.5 on Spring Boot 4.1.3: a job that only looks up services does not start with the discovery starter alone.
# The starter's registration refers to a class of spring-boot-web-server, and the starter does not depend on that module.
#
# Expected: an application without a web server starts, at the latest with spring.cloud.consul.discovery.register=false.
# Seen: startup fails because WebServerInitializedEvent is missing, also with that property. The application starts with
# spring.cloud.service-registry.auto-registration.enabled=false.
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
  <dependencyManagement>
    <dependencies>
      <dependency>
        <groupId>org.springframework.boot</groupId>
        <artifactId>spring-boot-dependencies</artifactId>
        <version>4.1.3</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
    </dependencies>
  </dependencyManagement>
  <dependencies>
    <dependency>
      <groupId>org.springframework.cloud</groupId>
      <artifactId>spring-cloud-starter-consul-discovery</artifactId>
      <version>5.0.5</version>
    </dependency>
  </dependencies>
</project>
XML
mvn -q -B dependency:copy-dependencies -DoutputDirectory=lib

cat > Job.java <<'JAVA'
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.core.NestedExceptionUtils;

@EnableAutoConfiguration
public class Job {
    public static void main(String[] args) {
        try {
            SpringApplication.run(Job.class, args).close();
            System.out.println("result: started");
        } catch (RuntimeException e) {
            System.out.println("result: " + NestedExceptionUtils.getMostSpecificCause(e));
        }
    }
}
JAVA
javac -proc:none -cp 'lib/*' Job.java

# The job needs no Consul to start, because it looks up nothing and does not watch the catalog.
run() {
  java -cp '.:lib/*' Job --spring.application.name=report --spring.cloud.consul.discovery.catalog-services-watch.enabled=false \
    "--spring.cloud.$1" | sed -n "s/^result: /$1: /p"
}
for property in consul.discovery.register=true consul.discovery.register=false service-registry.auto-registration.enabled=false; do
  run "$property"
done | tee seen
diff seen - <<'SEEN'
consul.discovery.register=true: java.lang.ClassNotFoundException: org.springframework.boot.web.server.context.WebServerInitializedEvent
consul.discovery.register=false: java.lang.ClassNotFoundException: org.springframework.boot.web.server.context.WebServerInitializedEvent
service-registry.auto-registration.enabled=false: started
SEEN
