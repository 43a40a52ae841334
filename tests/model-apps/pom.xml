<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <!-- This POM has no parent, so that no dependency management of Rollcall reaches the applications. -->
  <groupId>com.example</groupId>
  <artifactId>model-apps</artifactId>
  <version>1</version>
  <packaging>pom</packaging>
  <name>Applications with Models</name>
  <description>
    Typical user POMs of applications that call AI models, and a test that runs the examples of
    docs/integrations/ai-models.md on each class path.
  </description>

  <properties>
    <maven.deploy.skip>true</maven.deploy.skip>
    <maven.install.skip>true</maven.install.skip>
  </properties>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-dependency-plugin</artifactId>
        <version>3.9.0</version>
        <executions>
          <execution>
            <id>class-path</id>
            <phase>package</phase>
            <goals>
              <goal>build-classpath</goal>
            </goals>
            <configuration>
              <outputFile>${project.build.directory}/class-path</outputFile>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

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
