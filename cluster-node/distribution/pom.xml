<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>dev.converge</groupId>
    <artifactId>converge-parent</artifactId>
    <version>0.8.0-SNAPSHOT</version>
    <relativePath>../..</relativePath>
  </parent>
  <artifactId>converge</artifactId>
  <packaging>pom</packaging>
  <name>Converge: packages</name>
  <description>The server with all dependencies except Java: archives, a Debian package and a software bill of materials.</description>
  <properties>
    <archive>converge-${project.version}</archive>
  </properties>
  <dependencies>
    <dependency>
      <groupId>dev.converge</groupId>
      <artifactId>converge-examples</artifactId>
      <version>${project.version}</version>
    </dependency>
    <!-- The artifacts of the BOM that the server does not run. Their scope keeps them out of lib; they go to sdk. -->
    <dependency>
      <groupId>dev.converge</groupId>
      <artifactId>converge-distributed-data</artifactId>
      <version>${project.version}</version>
      <scope>test</scope>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <dependency>
      <groupId>dev.converge</groupId>
      <artifactId>converge-edge-android</artifactId>
      <version>${project.version}</version>
      <scope>test</scope>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <dependency>
      <groupId>dev.converge</groupId>
      <artifactId>converge-kafka</artifactId>
      <version>${project.version}</version>
      <scope>test</scope>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <dependency>
      <groupId>dev.converge</groupId>
      <artifactId>converge-multinode-tests</artifactId>
      <version>${project.version}</version>
      <scope>test</scope>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <dependency>
      <groupId>dev.converge</groupId>
      <artifactId>converge-spring-boot-starter</artifactId>
      <version>${project.version}</version>
      <scope>test</scope>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
  </dependencies>
  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-antrun-plugin</artifactId>
        <version>3.2.0</version>
        <executions>
          <execution>
            <id>manual-and-sdk</id>
            <phase>prepare-package</phase>
            <goals><goal>run</goal></goals>
            <configuration>
              <target>
                <property name="generated" location="target/generated"/>
                <delete dir="${generated}"/>
                <java classname="dev.converge.node.http.admin.ManualExport" classpathref="maven.runtime.classpath"
                      fork="true" failonerror="true">
                  <arg file="../../docs"/>
                  <arg file="${generated}/docs"/>
                </java>
                <copy todir="${generated}/sdk" flatten="true">
                  <fileset dir="../..">
                    <include name="*/target/converge-*-${project.version}-sources.jar"/>
                    <include name="*/*/target/converge-*-${project.version}-sources.jar"/>
                    <exclude name="benchmarks/"/>
                    <exclude name="examples/"/>
                    <exclude name="cluster-node/*-tests/"/>
                  </fileset>
                  <file file="${dev.converge:converge-distributed-data:jar}"/>
                  <file file="${dev.converge:converge-edge-android:jar}"/>
                  <file file="${dev.converge:converge-kafka:jar}"/>
                  <file file="${dev.converge:converge-multinode-tests:jar}"/>
                  <file file="${dev.converge:converge-spring-boot-starter:jar}"/>
                </copy>
              </target>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-assembly-plugin</artifactId>
        <version>3.8.0</version>
        <executions>
          <execution>
            <id>archives</id>
            <phase>package</phase>
            <goals><goal>single</goal></goals>
            <configuration>
              <finalName>${archive}</finalName>
              <appendAssemblyId>false</appendAssemblyId>
              <tarLongFileMode>posix</tarLongFileMode>
              <recompressZippedFiles>false</recompressZippedFiles>
              <descriptors>
                <descriptor>src/assembly/archive.xml</descriptor>
              </descriptors>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <!-- Pure Java, so the package can be built on any platform. -->
        <groupId>org.vafer</groupId>
        <artifactId>jdeb</artifactId>
        <version>1.15</version>
        <executions>
          <execution>
            <id>debian</id>
            <phase>package</phase>
            <goals><goal>jdeb</goal></goals>
            <configuration>
              <deb>${project.build.directory}/converge_${project.version}_all.deb</deb>
              <controlDir>${basedir}/src/deb/control</controlDir>
              <!-- [[version]] in the control file is then 1.0~SNAPSHOT, which dpkg orders before 1.0. -->
              <snapshotExpand>false</snapshotExpand>
              <attach>false</attach>
              <skipPOMs>false</skipPOMs>
              <dataSet>
                <data>
                  <src>${project.build.directory}/${archive}/${archive}</src>
                  <type>directory</type>
                  <excludes>bin/**,conf/**,kubernetes/**,Dockerfile,.dockerignore</excludes>
                  <mapper><type>perm</type><prefix>/usr/share/converge</prefix></mapper>
                </data>
                <data>
                  <src>${project.build.directory}/${archive}/${archive}/bin/converge</src>
                  <type>file</type>
                  <mapper><type>perm</type><prefix>/usr/share/converge/bin</prefix><filemode>755</filemode></mapper>
                </data>
                <data>
                  <src>src/conf/node.conf</src>
                  <type>file</type>
                  <conffile>true</conffile>
                  <mapper><type>perm</type><prefix>/etc/converge</prefix></mapper>
                </data>
                <data>
                  <src>src/deb/converge.service</src>
                  <type>file</type>
                  <mapper><type>perm</type><prefix>/lib/systemd/system</prefix></mapper>
                </data>
                <data>
                  <src>src/deb/bash-completion/converge</src>
                  <type>file</type>
                  <mapper><type>perm</type><prefix>/usr/share/bash-completion/completions</prefix></mapper>
                </data>
                <data>
                  <type>link</type>
                  <linkName>/usr/bin/converge</linkName>
                  <linkTarget>/usr/share/converge/bin/converge</linkTarget>
                  <symlink>true</symlink>
                </data>
              </dataSet>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.cyclonedx</groupId>
        <artifactId>cyclonedx-maven-plugin</artifactId>
        <version>2.9.3</version>
        <executions>
          <execution>
            <id>parts</id>
            <phase>prepare-package</phase>
            <goals><goal>makeBom</goal></goals>
            <configuration>
              <projectType>application</projectType>
              <includeTestScope>false</includeTestScope>
              <outputFormat>json</outputFormat>
              <outputName>parts.cdx</outputName>
              <skipAttach>true</skipAttach>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
