<configuration>
  <include resource="logback-console.xml"/>
</configuration>
