<!-- Logging for the examples and for programs that use `converge classpath`. The libraries ship no logback.xml. -->
<configuration>
  <include resource="logback-console.xml"/>
</configuration>
