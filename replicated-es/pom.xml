<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>dev.converge</groupId>
    <artifactId>converge-parent</artifactId>
    <version>0.8.0-SNAPSHOT</version>
  </parent>
  <artifactId>converge-replicated-es</artifactId>
  <name>Converge: replicated-es</name>
  <description>Replicated event sourcing: entities that accept writes on every replica.</description>
  <packaging>pom</packaging>
  <modules>
    <module>engine</module>
    <module>entity</module>
    <module>runtime</module>
    <module>actors</module>
  </modules>
</project>
