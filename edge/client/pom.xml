<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>dev.converge</groupId>
    <artifactId>converge-parent</artifactId>
    <version>0.8.0-SNAPSHOT</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>converge-edge-client</artifactId>
  <name>Converge: edge client</name>
  <description>Offline-first Java client for devices: applies writes locally and syncs them with any reachable node.</description>
  <properties>
    <maven.compiler.release>${android.release}</maven.compiler.release>
  </properties>
  <dependencies>
    <dependency>
      <groupId>dev.converge</groupId>
      <artifactId>converge-edge-protocol</artifactId>
    </dependency>
    <dependency>
      <groupId>dev.converge</groupId>
      <artifactId>converge-edge-mqtt</artifactId>
    </dependency>
    <dependency>
      <groupId>dev.converge</groupId>
      <artifactId>converge-entity</artifactId>
    </dependency>
    <dependency>
      <groupId>org.xerial</groupId>
      <artifactId>sqlite-jdbc</artifactId>
    </dependency>
    <dependency>
      <groupId>org.java-websocket</groupId>
      <artifactId>Java-WebSocket</artifactId>
    </dependency>
    <dependency>
      <!-- Devices that sync over MQTT add it. -->
      <groupId>com.hivemq</groupId>
      <artifactId>hivemq-mqtt-client</artifactId>
      <optional>true</optional>
    </dependency>
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-api</artifactId>
    </dependency>
    <dependency>
      <groupId>com.tngtech.archunit</groupId>
      <artifactId>archunit</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>dev.converge</groupId>
      <artifactId>converge-test-support</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>
  <build>
    <plugins>
      <plugin>
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>animal-sniffer-maven-plugin</artifactId>
      </plugin>
    </plugins>
  </build>
</project>
