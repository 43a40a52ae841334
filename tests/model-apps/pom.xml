<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.rollcall</groupId>
    <artifactId>rollcall-tests</artifactId>
    <version>${revision}</version>
  </parent>

  <artifactId>rollcall-model-apps</artifactId>
  <packaging>pom</packaging>
  <name>Applications with Models</name>
  <description>The class paths of applications that call models, each with a pom as users write it, and the test that runs the examples of docs/integrations/ai-models.md there.</description>

  <profiles>
    <profile>
      <!-- Nothing but tests: a build without them need not fetch Spring AI and the SDKs. -->
      <id>tested</id>
      <activation>
        <property>
          <name>!maven.test.skip</name>
        </property>
      </activation>
      <modules>
        <module>sdks-first</module>
        <module>sdks-last</module>
        <module>spring-ai-first</module>
        <module>spring-ai-last</module>
        <module>tools</module>
        <module>clients-test</module>
      </modules>
    </profile>
  </profiles>
</project>
