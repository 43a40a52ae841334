<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>org.springframework.boot</groupId>
    <artifactId>spring-boot-starter-parent</artifactId>
    <version>4.2.1</version>
    <relativePath/>
  </parent>

  <groupId>com.example</groupId>
  <artifactId>startup</artifactId>
  <version>1</version>
  <packaging>pom</packaging>
  <description>
    The application of the README, for ./rollcall measure start and start-cloud. Each module has only the libraries of one
    way to find a service.
  </description>

  <modules>
    <module>consul</module>
    <module>eureka</module>
    <module>plain</module>
    <module>rollcall</module>
    <module>rollcall-cloud</module>
  </modules>

  <properties>
    <java.version>25</java.version>
    <maven.deploy.skip>true</maven.deploy.skip>
    <maven.install.skip>true</maven.install.skip>
    <!-- Always repackage. Otherwise, an unchanged application would keep the Rollcall jars of the previous build. -->
    <maven.jar.forceCreation>true</maven.jar.forceCreation>
  </properties>

  <dependencyManagement>
    <dependencies>
      <dependency>
        <groupId>io.rollcall</groupId>
        <artifactId>rollcall-bom</artifactId>
        <version>0.1.0-SNAPSHOT</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>org.springframework.cloud</groupId>
        <artifactId>spring-cloud-dependencies</artifactId>
        <version>2026.0.1</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
    </dependencies>
  </dependencyManagement>

  <dependencies>
    <dependency>
      <groupId>org.springframework.boot</groupId>
      <artifactId>spring-boot-starter-webmvc</artifactId>
    </dependency>
    <dependency>
      <groupId>org.springframework.boot</groupId>
      <artifactId>spring-boot-starter-restclient</artifactId>
    </dependency>
  </dependencies>

  <build>
    <finalName>app</finalName>
    <!-- The modules with Spring Cloud share their source. -->
    <sourceDirectory>../src/main/java</sourceDirectory>
  </build>
</project>
