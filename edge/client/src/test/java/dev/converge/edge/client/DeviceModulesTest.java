package dev.converge.edge.client;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import org.junit.jupiter.api.Test;

/** What decides on a device has no clock, thread, socket or file. */
class DeviceModulesTest {
  private static final String[] CORES = {
    "dev.converge.edge.protocol..",
    "dev.converge.edge.client.core",
    "dev.converge.edge.client.internal.core",
    "dev.converge.edge.client.internal.value"
  };

  private static final JavaClasses ALL =
      new ClassFileImporter()
          .withImportOption(place -> !place.contains("test/") && !place.contains("/test-classes/"))
          .importPackages("dev.converge.edge");

  @Test
  void cores_know_values_alone() {
    classes()
        .that()
        .resideInAnyPackage(CORES)
        .should()
        .onlyDependOnClassesThat()
        .resideInAnyPackage(
            "java.lang..",
            "java.util",
            "java.util.function",
            "java.util.regex",
            "java.util.stream",
            "java.io", // restricted below
            "java.math",
            "java.nio",
            "java.nio.charset",
            "java.util.zip",
            "java.security", // SHA-256
            "com.fasterxml.jackson..",
            "org.jspecify..",
            "dev.converge.crdt..",
            "dev.converge.pekko", // tokens
            "dev.converge.edge.protocol..",
            "dev.converge.edge.client.core",
            "dev.converge.edge.client.internal.core",
            "dev.converge.edge.client.internal.value")
        .check(ALL);
    noClasses()
        .that()
        .resideInAnyPackage(CORES)
        .should()
        .dependOnClassesThat()
        .haveNameMatching(
            "java\\.io\\.(\\w*File\\w*|Print\\w+|Console)|java\\.lang\\.(Thread|Process\\w*)")
        .orShould()
        .callMethod(System.class, "currentTimeMillis")
        .orShould()
        .callMethod(System.class, "nanoTime")
        .orShould()
        .callMethod(Math.class, "random")
        .check(ALL);
  }
}
