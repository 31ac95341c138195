<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <!-- No parent: the parent imports this. -->
  <groupId>dev.converge</groupId>
  <artifactId>converge-bom</artifactId>
  <version>0.1.0-SNAPSHOT</version>
  <packaging>pom</packaging>
  <name>Converge: bill of materials</name>
  <description>The versions of Converge's artifacts that belong together; import it and leave versions out.</description>
  <dependencyManagement>
    <dependencies>
      <dependency>
        <groupId>dev.converge</groupId>
        <artifactId>converge-crdt</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.converge</groupId>
        <artifactId>converge-distributed-data</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.converge</groupId>
        <artifactId>converge-engine</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.converge</groupId>
        <artifactId>converge-entity</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.converge</groupId>
        <artifactId>converge-pekko</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.converge</groupId>
        <artifactId>converge-cluster-node</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.converge</groupId>
        <artifactId>converge-client</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.converge</groupId>
        <artifactId>converge-edge-protocol</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.converge</groupId>
        <artifactId>converge-edge-client</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.converge</groupId>
        <artifactId>converge-spring-boot-starter</artifactId>
        <version>${project.version}</version>
      </dependency>
    </dependencies>
  </dependencyManagement>
</project>
