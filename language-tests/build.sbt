// The manual's lines for sbt. This module is built with Maven; ServedTypesTest keeps the two in step.
scalaVersion := "2.13.18"
resolvers += Resolver.mavenLocal // where `mvn install` has put Converge
libraryDependencies ++= Seq(
  "dev.converge" % "converge-node-core" % "0.8.0-SNAPSHOT",
  "com.fasterxml.jackson.module" %% "jackson-module-scala" % "2.23.1"
)
javacOptions += "-parameters"
fork := true
javaOptions ++= Seq("--sun-misc-unsafe-memory-access=allow", "--enable-native-access=ALL-UNNAMED")
