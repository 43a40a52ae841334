<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.rollcall</groupId>
    <artifactId>rollcall-parent</artifactId>
    <version>${revision}</version>
  </parent>

  <artifactId>rollcall-sdk-core</artifactId>
  <name>Rollcall SDK</name>
  <description>Registers, heartbeats, discovers, caches and watches; the OkHttp client that balances.</description>

  <dependencies>
    <dependency>
      <groupId>io.rollcall</groupId>
      <artifactId>rollcall-loadbalancer</artifactId>
    </dependency>
    <dependency>
      <groupId>io.rollcall</groupId>
      <artifactId>rollcall-registry-spi</artifactId>
    </dependency>
    <dependency>
      <groupId>org.jspecify</groupId>
      <artifactId>jspecify</artifactId>
    </dependency>
    <!-- The transport, and the client that users get. okhttp-jvm: in Maven the artifact okhttp is an empty jar. -->
    <dependency>
      <groupId>com.squareup.okhttp3</groupId>
      <artifactId>okhttp-jvm</artifactId>
    </dependency>
    <!-- Declared, as it is used directly, so that an older one of another dependency is less near. -->
    <dependency>
      <groupId>com.squareup.okio</groupId>
      <artifactId>okio-jvm</artifactId>
    </dependency>
    <!-- JSON, in the generation that Spring Boot 4 uses. -->
    <dependency>
      <groupId>tools.jackson.core</groupId>
      <artifactId>jackson-databind</artifactId>
    </dependency>
    <!-- A circuit breaker and a retry for each registry endpoint. -->
    <dependency>
      <groupId>io.github.resilience4j</groupId>
      <artifactId>resilience4j-circuitbreaker</artifactId>
      <exclusions>
        <!-- Empty since Kotlin 1.8; the library itself comes with OkHttp. -->
        <exclusion>
          <groupId>org.jetbrains.kotlin</groupId>
          <artifactId>kotlin-stdlib-jdk8</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>io.github.resilience4j</groupId>
      <artifactId>resilience4j-retry</artifactId>
      <exclusions>
        <!-- Empty since Kotlin 1.8; the library itself comes with OkHttp. -->
        <exclusion>
          <groupId>org.jetbrains.kotlin</groupId>
          <artifactId>kotlin-stdlib-jdk8</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-api</artifactId>
    </dependency>
    <!-- file: with YAML, for applications that have it by rollcall-rules or otherwise; JSON needs nothing. -->
    <dependency>
      <groupId>org.snakeyaml</groupId>
      <artifactId>snakeyaml-engine</artifactId>
      <optional>true</optional>
    </dependency>
    <!-- Meters, for applications that have Micrometer. -->
    <dependency>
      <groupId>io.micrometer</groupId>
      <artifactId>micrometer-core</artifactId>
      <optional>true</optional>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-compiler-plugin</artifactId>
        <executions>
          <execution>
            <id>default-testCompile</id>
            <configuration>
              <!-- As Surefire runs them: tests use modules of the JDK that the SDK itself does not read. -->
              <useModulePath>false</useModulePath>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <!-- The clock that tests move, and faults of whole registries: other modules' tests use them. -->
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-jar-plugin</artifactId>
        <executions>
          <execution>
            <id>test-fixtures</id>
            <goals>
              <goal>test-jar</goal>
            </goals>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
  <profiles>
    <profile>
      <id>tested</id>
      <activation>
        <property>
          <name>!maven.test.skip</name>
        </property>
      </activation>
      <dependencies>
        <!-- Programs and servers that tests start, and the house rules. -->
        <dependency>
          <groupId>io.rollcall</groupId>
          <artifactId>rollcall-testing</artifactId>
          <version>${project.version}</version>
          <type>test-jar</type>
          <scope>test</scope>
        </dependency>
        <!-- The contract that every backend keeps. -->
        <dependency>
          <groupId>io.rollcall</groupId>
          <artifactId>rollcall-registry-spi-test</artifactId>
          <scope>test</scope>
        </dependency>
        <dependency>
          <groupId>io.rollcall</groupId>
          <artifactId>rollcall-mock-registry</artifactId>
          <scope>test</scope>
        </dependency>
        <dependency>
          <groupId>org.wiremock</groupId>
          <artifactId>wiremock-standalone</artifactId>
          <scope>test</scope>
        </dependency>
        <!-- A user's event streams through the balanced client. The SDK reads its own without it: Spring Cloud's BOM pins 4.12. -->
        <dependency>
          <groupId>com.squareup.okhttp3</groupId>
          <artifactId>okhttp-sse</artifactId>
          <scope>test</scope>
        </dependency>
        <!-- HTTP/2, WebSockets and what goes wrong with them, on real sockets. -->
        <dependency>
          <groupId>com.squareup.okhttp3</groupId>
          <artifactId>mockwebserver3</artifactId>
          <scope>test</scope>
        </dependency>
        <dependency>
          <groupId>org.awaitility</groupId>
          <artifactId>awaitility</artifactId>
          <scope>test</scope>
        </dependency>
        <!-- Its WireMock mappings, as a client meets them. -->
        <dependency>
          <groupId>io.rollcall</groupId>
          <artifactId>rollcall-contract</artifactId>
          <scope>test</scope>
        </dependency>
        <!-- Makes certificates, in tests only: what it reads, the JDK reads as well, and it cannot renew what it has read. -->
        <dependency>
          <groupId>com.squareup.okhttp3</groupId>
          <artifactId>okhttp-tls</artifactId>
          <scope>test</scope>
        </dependency>
        <dependency>
          <groupId>org.slf4j</groupId>
          <artifactId>slf4j-simple</artifactId>
          <scope>test</scope>
        </dependency>
        <dependency>
          <groupId>com.tngtech.archunit</groupId>
          <artifactId>archunit-junit5</artifactId>
          <scope>test</scope>
        </dependency>
      </dependencies>
      <build>
        <plugins>
          <!-- Jars that are too old, for the test of the check at start. -->
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-dependency-plugin</artifactId>
            <executions>
              <execution>
                <id>jars-that-are-too-old</id>
                <phase>generate-test-resources</phase>
                <goals>
                  <goal>copy</goal>
                </goals>
                <configuration>
                  <outputDirectory>${project.build.directory}/too-old</outputDirectory>
                  <artifactItems>
                    <artifactItem>
                      <groupId>com.squareup.okhttp3</groupId>
                      <artifactId>okhttp</artifactId>
                      <version>4.12.0</version>
                    </artifactItem>
                    <artifactItem>
                      <groupId>com.squareup.okhttp3</groupId>
                      <artifactId>okhttp-jvm</artifactId>
                      <version>5.3.2</version>
                    </artifactItem>
                    <artifactItem>
                      <groupId>com.squareup.okio</groupId>
                      <artifactId>okio-jvm</artifactId>
                      <version>3.9.0</version>
                    </artifactItem>
                    <artifactItem>
                      <groupId>io.github.resilience4j</groupId>
                      <artifactId>resilience4j-circuitbreaker</artifactId>
                      <version>1.7.1</version>
                    </artifactItem>
                    <artifactItem>
                      <groupId>io.github.resilience4j</groupId>
                      <artifactId>resilience4j-circuitbreaker</artifactId>
                      <version>2.2.0</version>
                    </artifactItem>
                    <artifactItem>
                      <groupId>com.fasterxml.jackson.core</groupId>
                      <artifactId>jackson-annotations</artifactId>
                      <version>2.17.2</version>
                    </artifactItem>
                  </artifactItems>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
