<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>dev.converge</groupId>
    <artifactId>converge-parent</artifactId>
    <version>0.4.0-SNAPSHOT</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>converge-edge-android</artifactId>
  <name>Converge: edge client for Android</name>
  <description>Android integration for the edge client: SQLite storage, connectivity monitoring and Keystore.</description>
  <properties>
    <android.version>8.0.0_r4-robolectric-r1</android.version>
    <!-- All tests need the profile below. -->
    <maven.test.skip>true</maven.test.skip>
  </properties>
  <dependencies>
    <dependency>
      <groupId>dev.converge</groupId>
      <artifactId>converge-edge-client</artifactId>
      <exclusions>
        <exclusion>
          <groupId>org.xerial</groupId>
          <artifactId>sqlite-jdbc</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>org.robolectric</groupId>
      <artifactId>android-all</artifactId>
      <version>${android.version}</version>
      <scope>provided</scope>
    </dependency>
  </dependencies>
  <build>
    <testSourceDirectory>src/tools-test/java</testSourceDirectory>
    <plugins>
      <plugin>
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>animal-sniffer-maven-plugin</artifactId>
        <configuration>
          <!-- That jar has hidden methods too; the signature has the public ones alone. -->
          <excludeDependencies><excludeDependency>org.robolectric:android-all</excludeDependency></excludeDependencies>
        </configuration>
      </plugin>
    </plugins>
  </build>
  <profiles>
    <profile>
      <!-- Tests with Robolectric and R8. They take minutes, and need artifacts of Google's Maven repository. -->
      <id>android-tools</id>
      <properties>
        <maven.test.skip>false</maven.test.skip>
        <!-- Robolectric's own classes refer to it, whichever version they run. -->
        <newest.android>15-robolectric-12650502</newest.android>
        <tools>${project.build.directory}/tools</tools>
        <!-- Robolectric's own dependencies do not converge. -->
        <enforcer.skip>true</enforcer.skip>
      </properties>
      <dependencies>
        <dependency>
          <groupId>org.robolectric</groupId>
          <artifactId>robolectric</artifactId>
          <version>4.14.1</version>
          <scope>test</scope>
        </dependency>
        <dependency>
          <groupId>org.junit.vintage</groupId>
          <artifactId>junit-vintage-engine</artifactId>
          <scope>test</scope>
        </dependency>
        <dependency>
          <groupId>com.android.tools</groupId>
          <artifactId>r8</artifactId>
          <version>8.5.35</version>
          <scope>test</scope>
        </dependency>
        <dependency>
          <groupId>org.xerial</groupId>
          <artifactId>sqlite-jdbc</artifactId>
          <version>3.18.0</version>
          <scope>test</scope>
        </dependency>
      </dependencies>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-dependency-plugin</artifactId>
            <executions>
              <execution>
                <id>newest-android</id>
                <goals><goal>copy</goal></goals>
                <configuration>
                  <artifact>org.robolectric:android-all:${newest.android}</artifact>
                  <outputDirectory>${tools}</outputDirectory>
                </configuration>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-antrun-plugin</artifactId>
            <version>3.1.0</version>
            <executions>
              <execution>
                <id>jars-for-robolectric</id>
                <phase>generate-test-resources</phase>
                <goals><goal>run</goal></goals>
                <configuration>
                  <target>
                    <copy file="${org.robolectric:android-all:jar}" todir="${tools}"/>
                    <unzip src="${androidx.test:monitor:aar}" dest="${tools}/monitor-aar"/>
                    <unzip src="${androidx.test.espresso:espresso-idling-resource:aar}" dest="${tools}/espresso-idling-resource-aar"/>
                  </target>
                </configuration>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-surefire-plugin</artifactId>
            <configuration>
              <argLine>${waiting.jvm}</argLine>
              <!-- R8's own assertions make it many times slower. -->
              <enableAssertions>false</enableAssertions>
              <reuseForks>false</reuseForks>
              <additionalClasspathElements>
                <element>${tools}/android-all-${newest.android}.jar</element>
                <element>${tools}/monitor-aar/classes.jar</element>
                <element>${tools}/espresso-idling-resource-aar/classes.jar</element>
              </additionalClasspathElements>
              <systemPropertyVariables>
                <robolectric.offline>true</robolectric.offline>
                <robolectric.usePreinstrumentedJars>false</robolectric.usePreinstrumentedJars>
                <robolectric.dependency.dir>${tools}</robolectric.dependency.dir>
              </systemPropertyVariables>
            </configuration>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
