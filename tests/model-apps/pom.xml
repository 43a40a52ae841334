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
  <description>
    Typical user POMs of applications that call AI models, and a test that runs the examples of
    docs/integrations/ai-models.md on each class path.
  </description>

  <profiles>
    <profile>
      <!--
        These modules contain only tests. A build that skips tests does not need to download Spring AI and the model
        SDKs.
      -->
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
