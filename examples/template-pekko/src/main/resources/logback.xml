<configuration>
  <include resource="logback-console.xml"/>
  <logger name="dev.converge" level="WARN"/>
</configuration>
