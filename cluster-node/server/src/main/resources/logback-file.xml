<?xml version="1.0" encoding="UTF-8"?>
<!-- Logs to the file named by -Dlog.file, for a node of the local cluster. Keeps 4 files of about 10 MB. -->
<configuration>
  <statusListener class="ch.qos.logback.core.status.NopStatusListener"/>
  <include resource="logback-levels.xml"/>
  <appender name="file" class="ch.qos.logback.core.rolling.RollingFileAppender">
    <file>${log.file}</file>
    <rollingPolicy class="ch.qos.logback.core.rolling.FixedWindowRollingPolicy">
      <fileNamePattern>${log.file}.%i</fileNamePattern>
      <minIndex>1</minIndex>
      <maxIndex>3</maxIndex>
    </rollingPolicy>
    <triggeringPolicy class="ch.qos.logback.core.rolling.SizeBasedTriggeringPolicy">
      <maxFileSize>10MB</maxFileSize>
      <!-- By default the size is checked once a minute, during which a failing node can write gigabytes. -->
      <checkIncrement>1 second</checkIncrement>
    </triggeringPolicy>
    <encoder class="${encoder.${CONVERGE_LOG:-text}}">
      <charset>UTF-8</charset>
      <pattern>%date{yyyy-MM-dd'T'HH:mm:ss.SSSXXX, UTC} %-5level %logger{24} - %message%n</pattern>
      <withFormattedMessage>true</withFormattedMessage>
      <withMessage>false</withMessage>
      <withArguments>false</withArguments>
      <withContext>false</withContext>
      <withSequenceNumber>false</withSequenceNumber>
      <withNanoseconds>false</withNanoseconds>
    </encoder>
  </appender>
  <logger name="com.zaxxer.hikari" level="WARN"/>
  <root level="INFO">
    <appender-ref ref="file"/>
  </root>
</configuration>
