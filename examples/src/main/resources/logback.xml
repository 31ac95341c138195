<!-- For the examples, and for programs that run on `converge classpath`. No library has such a file. -->
<configuration>
  <include resource="logback-console.xml"/>
</configuration>
