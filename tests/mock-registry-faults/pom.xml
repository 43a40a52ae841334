<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.rollcall</groupId>
    <artifactId>rollcall-tests</artifactId>
    <version>${revision}</version>
  </parent>

  <artifactId>rollcall-mock-registry-faults-test</artifactId>
  <name>Rollcall Mock Registry Faults Test</name>
  <description>
    Tests the mock registry with clients that stall, send endless data or violate the protocol. Not published.
  </description>

  <dependencies>
    <dependency>
      <groupId>io.rollcall</groupId>
      <artifactId>rollcall-mock-registry</artifactId>
      <scope>test</scope>
    </dependency>
    <!-- Provides raw connections, and requests that are validated against the contract. -->
    <dependency>
      <groupId>io.rollcall</groupId>
      <artifactId>rollcall-mock-registry</artifactId>
      <version>${project.version}</version>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
    <!-- Starts child processes for tests. -->
    <dependency>
      <groupId>io.rollcall</groupId>
      <artifactId>rollcall-testing</artifactId>
      <version>${project.version}</version>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.rollcall</groupId>
      <artifactId>rollcall-contract</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.jspecify</groupId>
      <artifactId>jspecify</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-simple</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>
</project>
