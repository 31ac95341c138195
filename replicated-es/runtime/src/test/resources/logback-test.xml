<configuration>
  <statusListener class="ch.qos.logback.core.status.NopStatusListener"/>
  <appender name="OUT" class="ch.qos.logback.core.ConsoleAppender">
    <encoder><pattern>%d{HH:mm:ss.SSS} %-5level %logger{20} - %msg%n</pattern></encoder>
  </appender>
  <logger name="com.zaxxer" level="WARN"/>
  <logger name="slick" level="WARN"/>
  <root level="INFO"><appender-ref ref="OUT"/></root>
</configuration>
