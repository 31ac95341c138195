<?xml version="1.0" encoding="UTF-8"?>
<!-- Logs to standard output, for a node in the foreground. Override this file with -Dlogback.configurationFile=FILE. -->
<configuration>
  <statusListener class="ch.qos.logback.core.status.NopStatusListener"/>
  <include resource="logback-levels.xml"/>
  <appender name="console" class="ch.qos.logback.core.ConsoleAppender">
    <encoder class="${encoder.${CONVERGE_LOG:-text}}">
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
    <appender-ref ref="console"/>
  </root>
</configuration>
