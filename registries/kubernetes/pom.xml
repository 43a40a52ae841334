<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.rollcall</groupId>
    <artifactId>rollcall-parent</artifactId>
    <version>${revision}</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>

  <artifactId>rollcall-backend-kubernetes</artifactId>
  <name>Rollcall Kubernetes Backend</name>
  <description>Kubernetes discovery backend for Rollcall, based on EndpointSlices (kubernetes:).</description>

  <dependencies>
    <dependency>
      <groupId>io.rollcall</groupId>
      <artifactId>rollcall-registry-spi</artifactId>
    </dependency>
    <dependency>
      <groupId>org.jspecify</groupId>
      <artifactId>jspecify</artifactId>
    </dependency>
    <!--
      Reuses the SDK's HTTP client and JSON library, so this module adds no dependencies. The module reads only one
      resource type. The official Kubernetes client would add 43 MB, and fabric8 would add 18 MB.
    -->
    <dependency>
      <groupId>com.squareup.okhttp3</groupId>
      <artifactId>okhttp-jvm</artifactId>
    </dependency>
    <dependency>
      <groupId>tools.jackson.core</groupId>
      <artifactId>jackson-databind</artifactId>
    </dependency>
    <!-- Reads streamed OkHttp responses line by line. -->
    <dependency>
      <groupId>com.squareup.okio</groupId>
      <artifactId>okio-jvm</artifactId>
    </dependency>
    <!-- Creates certificates for a server that uses TLS. -->
    <dependency>
      <groupId>com.squareup.okhttp3</groupId>
      <artifactId>okhttp-tls</artifactId>
      <scope>test</scope>
    </dependency>
    <!-- Reads kubeconfig files if the application has this library. Inside a cluster, the library is not needed. -->
    <dependency>
      <groupId>org.snakeyaml</groupId>
      <artifactId>snakeyaml-engine</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-simple</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-enforcer-plugin</artifactId>
        <executions>
          <execution>
            <id>runtime-tree</id>
            <goals>
              <goal>enforce</goal>
            </goals>
            <configuration>
              <rules>
                <bannedDependencies>
                  <message>What users of this module get is written down here: nothing beside the SDK's own.</message>
                  <excludes>
                    <exclude>*:*:*:jar:compile</exclude>
                    <exclude>*:*:*:jar:runtime</exclude>
                  </excludes>
                  <includes>
                    <include>io.rollcall:*</include>
                    <include>com.fasterxml.jackson.core:jackson-annotations</include>
                    <include>com.squareup.okhttp3:okhttp-jvm</include>
                    <include>com.squareup.okio:okio-jvm</include>
                    <include>io.github.resilience4j:*</include>
                    <include>org.jetbrains:annotations</include>
                    <include>org.jetbrains.kotlin:kotlin-stdlib</include>
                    <include>org.jspecify:jspecify</include>
                    <include>org.semver4j:semver4j</include>
                    <include>org.slf4j:slf4j-api</include>
                    <include>tools.jackson.core:*</include>
                  </includes>
                </bannedDependencies>
              </rules>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-compiler-plugin</artifactId>
        <executions>
          <execution>
            <id>default-testCompile</id>
            <configuration>
              <!-- Compile the tests on the class path, because Surefire runs them there. -->
              <useModulePath>false</useModulePath>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <!--
        These dependencies are in a profile because a build that skips tests, such as ./rollcall, creates no test jars.
      -->
      <id>tested</id>
      <activation>
        <property>
          <name>!maven.test.skip</name>
        </property>
      </activation>
      <dependencies>
        <!-- Starts the external programs and servers that tests need. -->
        <dependency>
          <groupId>io.rollcall</groupId>
          <artifactId>rollcall-testing</artifactId>
          <version>${project.version}</version>
          <type>test-jar</type>
          <scope>test</scope>
        </dependency>
        <!-- The contract tests that every backend must pass. -->
        <dependency>
          <groupId>io.rollcall</groupId>
          <artifactId>rollcall-registry-spi-test</artifactId>
          <scope>test</scope>
        </dependency>
        <!-- Tests run the SDK with this backend, and use the SDK's test fixtures. -->
        <dependency>
          <groupId>io.rollcall</groupId>
          <artifactId>rollcall-sdk-core</artifactId>
          <version>${project.version}</version>
          <type>test-jar</type>
          <scope>test</scope>
        </dependency>
        <dependency>
          <groupId>io.rollcall</groupId>
          <artifactId>rollcall-sdk-core</artifactId>
          <scope>test</scope>
        </dependency>
        <!--
          Provides a proxy that can stall on demand, and the port reservations that the SDK's test instances need.
        -->
        <dependency>
          <groupId>io.rollcall</groupId>
          <artifactId>rollcall-mock-registry</artifactId>
          <scope>test</scope>
        </dependency>
      </dependencies>
    </profile>
  </profiles>
</project>
