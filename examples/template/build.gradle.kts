plugins { application }

repositories {
  mavenLocal { content { includeGroup("dev.converge") } }
  mavenCentral()
}

dependencies {
  implementation(platform("dev.converge:converge-bom:0.8.0-SNAPSHOT"))
  implementation("dev.converge:converge-node-core")
  runtimeOnly("ch.qos.logback:logback-classic:1.6.10")
  testImplementation("org.junit.jupiter:junit-jupiter:5.14.5")
  testRuntimeOnly("org.junit.platform:junit-platform-launcher")
}

val access = listOf("--sun-misc-unsafe-memory-access=allow", "--enable-native-access=ALL-UNNAMED")

application {
  mainClass = "room.ThreeNodes"
  applicationDefaultJvmArgs = access
}

tasks.compileJava { options.compilerArgs.add("-parameters") }

tasks.test {
  useJUnitPlatform()
  jvmArgs(access)
}
