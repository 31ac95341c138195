<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>dev.converge</groupId>
    <artifactId>converge-parent</artifactId>
    <version>0.8.0-SNAPSHOT</version>
  </parent>
  <artifactId>converge-crdt</artifactId>
  <name>Converge: crdt</name>
  <description>Conflict-free replicated data types (CRDTs) and logical clocks. Requires only the JDK.</description>
  <properties>
    <maven.compiler.release>${android.release}</maven.compiler.release>
  </properties>
  <dependencies>
    <!-- For the package json alone; who wants that brings it. -->
    <dependency>
      <groupId>com.fasterxml.jackson.core</groupId>
      <artifactId>jackson-databind</artifactId>
      <optional>true</optional>
    </dependency>
    <dependency>
      <groupId>com.tngtech.archunit</groupId>
      <artifactId>archunit</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>
  <build>
    <plugins>
      <plugin>
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>animal-sniffer-maven-plugin</artifactId>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-compiler-plugin</artifactId>
        <configuration>
          <compilerArgs combine.children="append">
            <!-- What is optional (annotations, Jackson) stays so for modules that use this one. -->
            <arg>-Xlint:-exports</arg>
          </compilerArgs>
        </configuration>
        <executions>
          <execution>
            <id>default-testCompile</id>
            <configuration>
              <!-- Tests are no part of the module: they may use all of the JDK. -->
              <useModulePath>false</useModulePath>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-surefire-plugin</artifactId>
        <configuration>
          <!-- The module itself is tried out by PlainJarIT; here the class path is less in the way. -->
          <useModulePath>false</useModulePath>
          <argLine>${computing.jvm}</argLine>
          <!-- Pure tests share nothing, so they use every core; seeds make their own order. -->
          <properties>
            <configurationParameters>
              junit.jupiter.execution.parallel.enabled = true
              junit.jupiter.execution.parallel.mode.default = concurrent
            </configurationParameters>
          </properties>
        </configuration>
        <executions>
          <execution>
            <id>packaged-jar</id>
            <phase>integration-test</phase>
            <goals><goal>test</goal></goals>
            <configuration>
              <includes combine.self="override">
                <include>**/*IT.java</include>
              </includes>
              <systemPropertyVariables>
                <converge.jar>${project.build.directory}/${project.build.finalName}.jar</converge.jar>
              </systemPropertyVariables>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-jar-plugin</artifactId>
        <executions>
          <execution>
            <id>test-jar</id>
            <goals><goal>test-jar</goal></goals>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
  <profiles>
    <!-- Mutation testing of the clocks, the causal core and the types; see CONTRIBUTING.md. -->
    <profile>
      <id>mutation</id>
      <build>
        <plugins>
          <plugin>
            <groupId>org.pitest</groupId>
            <artifactId>pitest-maven</artifactId>
            <version>1.30.2</version>
            <configuration>
              <targetClasses>
                <param>dev.converge.crdt.*</param>
              </targetClasses>
              <excludedClasses>
                <param>dev.converge.crdt.persistent.*</param>
                <param>dev.converge.crdt.sequence.*</param>
                <param>dev.converge.crdt.binary.*</param>
                <param>dev.converge.crdt.json.*</param>
                <param>dev.converge.crdt.testing.*</param>
                <param>dev.converge.crdt.*Test</param>
                <param>dev.converge.crdt.*Test$*</param>
                <param>dev.converge.crdt.*Subjects*</param>
                <param>dev.converge.crdt.*Specifications*</param>
              </excludedClasses>
              <targetTests>
                <param>dev.converge.crdt.*Test</param>
              </targetTests>
              <!-- What looks at files and class files, and not at behaviour. -->
              <excludedTestClasses>
                <param>dev.converge.crdt.ArchitectureTest</param>
                <param>dev.converge.crdt.JavadocTest</param>
                <param>dev.converge.crdt.ReadmeTest</param>
                <param>dev.converge.crdt.sequence.*</param>
                <param>dev.converge.crdt.binary.*</param>
                <param>dev.converge.crdt.json.*</param>
                <param>dev.converge.crdt.persistent.*</param>
                <param>dev.converge.crdt.testing.*</param>
              </excludedTestClasses>
              <jvmArgs>
                <value>-Dconverge.cases=${mutation.cases}</value>
                <value>-Xmx512m</value>
              </jvmArgs>
              <threads>2</threads>
              <timeoutConstant>4000</timeoutConstant>
              <timeoutFactor>2</timeoutFactor>
              <outputFormats>
                <param>HTML</param>
                <param>XML</param>
              </outputFormats>
              <timestampedReports>false</timestampedReports>
            </configuration>
            <dependencies>
              <dependency>
                <groupId>org.pitest</groupId>
                <artifactId>pitest-junit5-plugin</artifactId>
                <version>1.2.3</version>
              </dependency>
            </dependencies>
          </plugin>
        </plugins>
      </build>
      <properties>
        <mutation.cases>100</mutation.cases>
      </properties>
    </profile>
  </profiles>
</project>
