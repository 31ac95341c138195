<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>dev.converge</groupId>
    <artifactId>converge-parent</artifactId>
    <version>0.5.0-SNAPSHOT</version>
  </parent>
  <artifactId>converge-examples</artifactId>
  <name>Converge: examples</name>
  <description>Runnable example programs.</description>
  <dependencies>
    <dependency>
      <groupId>dev.converge</groupId>
      <artifactId>converge-cluster-node</artifactId>
    </dependency>
    <dependency>
      <groupId>dev.converge</groupId>
      <artifactId>converge-client</artifactId>
    </dependency>
    <dependency>
      <groupId>dev.converge</groupId>
      <artifactId>converge-projection</artifactId>
    </dependency>
    <dependency>
      <groupId>org.apache.pekko</groupId>
      <artifactId>pekko-cluster-typed_${scala.binary}</artifactId>
    </dependency>
    <dependency>
      <groupId>org.apache.pekko</groupId>
      <artifactId>pekko-persistence-typed_${scala.binary}</artifactId>
    </dependency>
    <dependency>
      <!-- For local regions, and for the packages. -->
      <groupId>dev.converge</groupId>
      <artifactId>converge-sharding</artifactId>
      <scope>runtime</scope>
    </dependency>
    <dependency>
      <!-- The journal of the legacy application in the take-over example. -->
      <groupId>org.apache.pekko</groupId>
      <artifactId>pekko-persistence-jdbc_${scala.binary}</artifactId>
      <scope>runtime</scope>
    </dependency>
    <dependency>
      <groupId>org.apache.pekko</groupId>
      <artifactId>pekko-cluster-sharding-typed_${scala.binary}</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.apache.pekko</groupId>
      <artifactId>pekko-actor-testkit-typed_${scala.binary}</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.apache.pekko</groupId>
      <artifactId>pekko-serialization-jackson_${scala.binary}</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>
  <build>
    <resources>
      <resource>
        <directory>src/main/resources</directory>
      </resource>
      <resource>
        <!-- The sources of the standalone plug-in project, which the plug-in example compiles. -->
        <directory>plugin/src/main</directory>
        <targetPath>dev/converge/examples/plugin/sources</targetPath>
      </resource>
      <resource>
        <!-- The settings and the committed build of the work-orders application, which runs without Node.js. -->
        <directory>work-orders</directory>
        <targetPath>dev/converge/examples/workorders</targetPath>
        <includes>
          <include>node.conf</include>
          <include>*.schema.json</include>
          <include>dist/*</include>
        </includes>
      </resource>
      <resource>
        <!-- The same for the boards application. -->
        <directory>boards</directory>
        <targetPath>dev/converge/examples/boards</targetPath>
        <includes>
          <include>node.conf</include>
          <include>*.schema.json</include>
          <include>dist/*</include>
        </includes>
      </resource>
    </resources>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-surefire-plugin</artifactId>
        <configuration>
          <!-- The examples mostly wait for their nodes, so run the tests in two JVMs. -->
          <forkCount>${tests.forks}</forkCount>
          <argLine>${waiting.jvm}</argLine>
          <environmentVariables>
            <!-- These nodes run for only seconds, too briefly to benefit from the C2 compiler. -->
            <CONVERGE_JAVA_OPTS>-XX:TieredStopAtLevel=1</CONVERGE_JAVA_OPTS>
          </environmentVariables>
        </configuration>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <execution>
            <!-- The class path of ./converge, in addition to the jars of this module and cluster-node. -->
            <id>class-path</id>
            <phase>package</phase>
            <goals><goal>copy-dependencies</goal></goals>
            <configuration>
              <includeScope>runtime</includeScope>
              <outputDirectory>${project.build.directory}/lib</outputDirectory>
              <excludeArtifactIds>converge-cluster-node</excludeArtifactIds>
              <overWriteSnapshots>true</overWriteSnapshots>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
