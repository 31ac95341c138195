package dev.converge.pekko;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import org.junit.jupiter.api.Test;

/** Entity types run wherever there is a JDK and Jackson, so nothing of actors may come in here. */
class EntityModuleTest {
  private static final JavaClasses TYPES =
      new ClassFileImporter()
          .importUrl(EntityType.class.getProtectionDomain().getCodeSource().getLocation());

  @Test
  void knows_the_pure_modules_and_jackson_alone() {
    classes()
        .should()
        .onlyDependOnClassesThat(
            resideInAnyPackage(
                "java.lang..",
                "java.util..",
                "java.math",
                "java.io",
                "java.nio..",
                "java.security",
                "java.time",
                "java.time.format",
                "java.time.temporal",
                "java.text",
                "org.jspecify.annotations",
                "com.fasterxml.jackson..",
                "dev.converge.crdt..",
                "dev.converge.engine..",
                "dev.converge.entity..",
                "dev.converge.escrow",
                "dev.converge.pekko..",
                "dev.converge.telemetry",
                "dev.converge.node.."))
        .check(TYPES);
  }

  @Test
  void has_no_clock_randomness_or_thread_of_its_own() {
    noClasses()
        .should()
        .dependOnClassesThat()
        .belongToAnyOf(Thread.class, ThreadLocal.class, java.util.Random.class)
        .orShould()
        .callMethod(System.class, "currentTimeMillis")
        .orShould()
        .callMethod(System.class, "nanoTime")
        .orShould()
        .callMethod(java.time.Instant.class, "now")
        .orShould()
        .callMethod(java.util.UUID.class, "randomUUID")
        .check(TYPES);
  }
}
