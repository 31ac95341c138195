package dev.converge.node.architecture;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideOutsideOfPackages;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.ArchConfiguration;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import dev.converge.edge.client.EdgeClient;
import dev.converge.node.ConvergeNode;
import dev.converge.node.cli.Main;
import dev.converge.node.features.FeatureWiring;
import dev.converge.node.store.internal.ReplicatedStore;
import dev.converge.node.sync.mqtt.MqttGatewayProvider;
import dev.converge.pekko.Entities;
import dev.converge.pekko.EntityType;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Packages that need each other are one package in two places. */
class PackageCirclesTest {
  @ParameterizedTest
  @ValueSource(
      classes = {
        EntityType.class,
        Entities.class,
        EdgeClient.class,
        ReplicatedStore.class,
        ConvergeNode.class,
        FeatureWiring.class,
        Main.class
      })
  void packages_of_a_module_form_no_circles(Class<?> ofModule) throws IOException {
    String[] api = PackagesTest.api().toArray(String[]::new);
    slices()
        .matching("dev.converge.(**)")
        .should()
        .beFreeOfCycles()
        // The API is the entry to its implementation, and also the vocabulary of that.
        .ignoreDependency(resideInAnyPackage(api), resideOutsideOfPackages(api))
        .check(classes(ofModule));
  }

  @ParameterizedTest
  @ValueSource(strings = {"dev.converge.replica.journal", "dev.converge.node.store.internal"})
  void the_internal_subpackages_of_journal_and_store_are_used_by_their_parent_only(String parent) {
    noClasses()
        .that()
        .resideOutsideOfPackage(parent.replace(".internal", "") + "..")
        .should()
        .dependOnClassesThat(
            resideInAPackage(parent + ".*")
                .and(
                    resideOutsideOfPackages(
                        "..journal.history",
                        "..journal.tables",
                        "..store.internal.binding",
                        "..store.internal.region")))
        .check(
            classes(
                Entities.class,
                ReplicatedStore.class,
                ConvergeNode.class,
                FeatureWiring.class,
                Main.class,
                MqttGatewayProvider.class));
  }

  private static JavaClasses classes(Class<?>... ofModules) {
    return ArchConfiguration.withThreadLocalScope(settings -> {
      settings.setResolveMissingDependenciesFromClassPath(false); // others are other modules'
      return new ClassFileImporter()
          .importUrls(
              List.of(ofModules).stream()
                  .map(type -> type.getProtectionDomain().getCodeSource().getLocation())
                  .toList());
    });
  }
}
