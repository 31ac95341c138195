package dev.converge.node.architecture;

import static com.tngtech.archunit.core.domain.JavaAccess.Predicates.target;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.assignableTo;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.equivalentTo;
import static com.tngtech.archunit.core.domain.properties.HasName.Predicates.name;
import static com.tngtech.archunit.core.domain.properties.HasName.Predicates.nameMatching;
import static com.tngtech.archunit.core.domain.properties.HasOwner.Predicates.With.owner;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.lang.ArchRule;
import dev.converge.node.access.UserGroups;
import dev.converge.replica.Partitions;
import dev.converge.replica.remote.Region;
import java.io.FileDescriptor;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.util.List;
import java.util.Timer;
import java.util.UUID;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Shells depend on cores, never the other way; time and chance come in at the doors made for them.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class LayeringTest {
  /** Not static: its millions of objects would prolong every full collection of later tests. */
  private final JavaClasses all =
      new ClassFileImporter()
          .withImportOption(ImportOption.Predefined.DO_NOT_INCLUDE_TESTS)
          .withImportOption(location -> !location.contains("-tests.jar"))
          .importPackages("dev.converge");

  @Test
  void cores_know_nothing_but_the_jdk_and_each_other() {
    classes()
        .that()
        .resideInAPackage("dev.converge.crdt..")
        .and()
        .resideOutsideOfPackage("dev.converge.crdt.json..") // Jackson's module, for who has it.
        .should()
        .onlyDependOnClassesThat()
        .resideInAnyPackage("java..", "org.jspecify..", "dev.converge.crdt..")
        .check(all);
    classes()
        .that()
        .resideInAPackage("dev.converge.engine..")
        .should()
        .onlyDependOnClassesThat()
        .resideInAnyPackage(
            "java..", "org.jspecify..", "dev.converge.crdt..", "dev.converge.engine..")
        .check(all);
  }

  @Test
  void the_actor_shell_knows_nothing_of_the_node() {
    noClasses()
        .that()
        .resideInAnyPackage("dev.converge.pekko..", "dev.converge.replica..")
        .should()
        .dependOnClassesThat()
        .resideInAnyPackage("dev.converge.node..", "org.apache.pekko.cluster..")
        .check(all);
  }

  @Test
  void only_the_command_line_uses_the_clients_picocli_and_logback() {
    noClasses()
        .that()
        .resideOutsideOfPackages(
            "dev.converge.node.cli..", "dev.converge.client..", "dev.converge.edge.client..")
        .should()
        .dependOnClassesThat()
        .resideInAnyPackage(
            "dev.converge.node.cli..",
            "dev.converge.client..",
            "dev.converge.edge.client..",
            "picocli..",
            "ch.qos.logback..")
        .because("an embedded node must run without them")
        .check(all);
  }

  @Test
  void a_node_logs_only_through_loggers_that_escape_ids() {
    noClasses()
        .that()
        .resideInAnyPackage(
            "dev.converge.pekko..",
            "dev.converge.entity..",
            "dev.converge.replica..",
            "dev.converge.node..",
            "dev.converge.sharding..")
        .and()
        .resideOutsideOfPackages("dev.converge.replica.logging", "dev.converge.node.cli..")
        .should()
        .dependOnClassesThat()
        .haveFullyQualifiedName("org.slf4j.LoggerFactory")
        .because("an id could add lines to the log; call Loggers.of")
        .check(all);
  }

  @Test
  void the_mqtt_gateway_is_reached_only_as_a_service() {
    noClasses()
        .that()
        .resideOutsideOfPackage("dev.converge.node.sync.mqtt")
        .should()
        .dependOnClassesThat()
        .resideInAPackage("dev.converge.node.sync.mqtt")
        .check(all);
    noClasses()
        .that()
        .resideInAPackage("dev.converge.node..")
        .and()
        .resideOutsideOfPackages("dev.converge.node.sync.mqtt", "dev.converge.node.cli..")
        .should()
        .dependOnClassesThat()
        .haveNameMatching("dev\\.converge\\.edge\\.internal\\.mqtt\\.Broker(Clients|Connection).*")
        .because("they need the MQTT client")
        .check(all);
  }

  @Test
  void access_rules_are_reached_only_as_a_service() {
    noClasses()
        .that()
        .resideOutsideOfPackage("dev.converge.node.rules..")
        .should()
        .dependOnClassesThat()
        .resideInAPackage("dev.converge.node.rules..")
        .because("a node without rules and schemas must run without that module")
        .check(all);
  }

  @ParameterizedTest
  @CsvSource({
    "org.h2.., replica.journal.database.H2RowCopier",
    "com.hivemq.., edge.internal.mqtt.(BrokerClients|BrokerConnection|Publications)",
    "com.fasterxml.jackson.dataformat.csv.., node.cli.transfer.CsvRecords",
    "io.reactivex.., edge.internal.mqtt.BrokerConnection",
    "org.bouncycastle.., node.security.(CertificateAuthority|KeyFiles)",
    "io.netty.handler.codec.http2.., node.http.listener.Http2",
    "com.nimbusds.., node.(security.jwt.(IssuerKeys|JwtCredentials|VerifiedTokens)|cli.local.DevIssuer)",
    "dev.cel.., node.rules.internal.(Expression|RuleCompiler|RuleKind|Usage)",
    "com.networknt.., node.rules.internal.DocumentSchema",
    "com.google.re2j.., node.rules.internal.DocumentSchema",
    "io.opentelemetry.sdk.., node.tracing.SdkExport",
    "org.apache.pekko.cluster.., (node.(actors.ActorCluster|extension.Members|store.internal.sync.StoreActor)"
        + "|projection.JdbcProjections"
        + "|sharding.(Directory|Exchange|PartitionActor|ReleaseGuard"
        + "|RolloutAllocation|WorkerSystem))",
    "org.apache.pekko.remote.., node.(security.RemotingTls|extension.Blackholes)"
  })
  void an_optional_library_is_used_only_by_the_classes_of_its_feature(
      String library, String users) {
    noClasses()
        .that()
        .haveNameNotMatching("dev.converge." + users + "(\\$.*)?")
        .should()
        .dependOnClassesThat()
        .resideInAPackage(library)
        .check(all);
  }

  @Test
  void decisions_are_taken_without_actors_and_http() {
    noClasses()
        .that()
        .resideInAnyPackage(
            "dev.converge.node.access..",
            "dev.converge.node.changes..",
            "dev.converge.node.derived..",
            "dev.converge.node.entity..",
            "dev.converge.node.types",
            "dev.converge.entity..",
            "dev.converge.node.sync..")
        .should()
        .dependOnClassesThat()
        .resideInAnyPackage("org.apache.pekko..", "java.net.http..")
        .check(all);
  }

  /** {@code Entities.ofRegion} is wiring too, but its released signature has no region. */
  @Test
  void only_the_wiring_asks_whether_a_node_is_a_worker() {
    noClasses()
        .that()
        .haveNameNotMatching(
            "dev.converge.(node.(features|wiring).\\w*Wiring|pekko.Entities)(\\$.*)?")
        .should()
        .accessTargetWhere(
            target(owner(assignableTo(Partitions.class))).and(target(name("region"))))
        .check(all);
  }

  /** {@code PartitionCalls} serves the declared services about entities, after their header. */
  @Test
  void calls_between_workers_are_declared_as_services() {
    noClasses()
        .that()
        .resideOutsideOfPackage("dev.converge.sharding")
        .and()
        .haveNameNotMatching("dev.converge.replica.(remote.Service|region.PartitionCalls)")
        .should()
        .accessTargetWhere(
            target(owner(assignableTo(Region.class)))
                .and(target(nameMatching("call|callWorker|serve"))))
        .check(all);
  }

  /** The listed classes pace or poll deliberately; all others must wait for a signal. */
  @Test
  void only_the_listed_classes_pause_their_thread() {
    String pausing =
        String.join(
            "|",
            "ClusterTestKit",
            "CommitPace",
            "Connections",
            "DrainCommand",
            "FeedCommand",
            "PendingWrites",
            "ProbeCommand",
            "RegionJoiner",
            "Retries",
            "StartupWait");
    noClasses()
        .that()
        .haveNameNotMatching(".*\\.(" + pausing + ")(\\$.*)?")
        .should()
        .callMethod(TimeUnit.class, "sleep", long.class)
        .orShould()
        .callMethod(Thread.class, "sleep", long.class, int.class)
        .orShould()
        .callMethod(LockSupport.class, "parkNanos", long.class)
        .orShould()
        .callMethod(LockSupport.class, "parkNanos", Object.class, long.class)
        .check(all);
  }

  @Test
  void nothing_uses_the_common_pool() {
    // These modules are not on this class path. The gate compiles them before it runs any test.
    List<Path> others =
        Stream.of("../kafka", "../spring-boot-starter", "../../crdt/pekko", "../../edge/android")
            .map(module -> Path.of(module, "target/classes"))
            .filter(Files::isDirectory)
            .toList();
    ArchRule rule =
        classes()
            .that()
            .resideOutsideOfPackage("dev.converge.testsupport")
            .should(new CommonPoolRule())
            .allowEmptyShould(true);
    rule.check(all);
    rule.check(new ClassFileImporter().importPaths(others));
  }

  @Test
  void delayed_tasks_run_on_a_scheduler() {
    noClasses()
        .that()
        .resideInAnyPackage(
            "dev.converge.pekko..",
            "dev.converge.entity..",
            "dev.converge.replica..",
            "dev.converge.node..",
            "dev.converge.sharding")
        .and()
        .resideOutsideOfPackages("dev.converge.replica.threads", "dev.converge.node.cli..")
        .should()
        .callCodeUnitWhere(
            target(
                nameMatching(
                    "delayedExecutor|new(SingleThreadScheduledExecutor|ScheduledThreadPool)")))
        .orShould()
        .dependOnClassesThat(equivalentTo(Timer.class))
        .orShould()
        .callConstructorWhere(target(owner(equivalentTo(ScheduledThreadPoolExecutor.class))))
        .check(all);
  }

  /** Other packages still time single requests, rates and commits by the system's clock. */
  @Test
  void leases_failure_detection_and_periodic_work_read_the_clock_of_their_scheduler() {
    noClasses()
        .that()
        .resideInAnyPackage(
            "dev.converge.sharding",
            "dev.converge.node.actors",
            "dev.converge.node.cluster..",
            "dev.converge.node.files",
            "dev.converge.node.health",
            "dev.converge.node.members",
            "dev.converge.node.region",
            "dev.converge.node.sync.mqtt",
            "dev.converge.node.telemetry",
            "dev.converge.node.timer",
            "dev.converge.replica.membership..",
            "dev.converge.replica.clock",
            "dev.converge.replica.peer",
            "dev.converge.replica.replication")
        .should()
        .accessTargetWhere(target(owner(equivalentTo(System.class))).and(target(name("nanoTime"))))
        .check(all);
  }

  /**
   * These use the groups to admit writes, to wake streams, or to begin a page that is confirmed.
   */
  @Test
  void responses_get_the_groups_of_a_user_from_a_group_check() {
    noClasses()
        .that()
        .haveNameNotMatching(".*\\.(UserGroups|Readers|HttpApi|UserPage|WriteValidator\\$Upload)")
        .should()
        .accessTargetWhere(
            target(owner(equivalentTo(UserGroups.class)))
                .and(target(name("of").or(name("member")))))
        .check(all);
  }

  /** On macOS, {@code FileDescriptor.sync} alone does not survive a power failure. */
  @Test
  void files_are_flushed_past_the_cache_of_the_drive() {
    noClasses()
        .that()
        .haveNameNotMatching(".*\\.(DurableFiles|FileScrubber)")
        .should()
        .callMethod(FileDescriptor.class, "sync")
        .orShould()
        .accessField(StandardOpenOption.class, "SYNC")
        .check(all);
  }

  @Test
  void nothing_calls_thread_sleep_and_cores_read_no_clock_or_random_source() {
    noClasses()
        .that()
        .resideOutsideOfPackages("dev.converge.examples..")
        .should()
        .callMethod(Thread.class, "sleep", long.class)
        .check(all);
    noClasses()
        .that()
        .resideInAnyPackage(
            "dev.converge.crdt..",
            "dev.converge.engine..",
            "dev.converge.pekko..",
            "dev.converge.entity..",
            "dev.converge.replica..",
            "dev.converge.node.types",
            "dev.converge.node.entity..",
            "dev.converge.node.store..")
        .should()
        .callMethod(Instant.class, "now")
        .orShould()
        .callMethod(System.class, "currentTimeMillis")
        .orShould()
        .callMethod(UUID.class, "randomUUID")
        .orShould()
        .callMethod(Math.class, "random")
        .check(all);
  }

  @Test
  void bytes_are_written_by_the_one_binary_writer() {
    noClasses()
        .should()
        .dependOnClassesThat()
        .haveFullyQualifiedName("java.io.DataOutputStream")
        .because("BinaryWriter has the primitives of all binary formats")
        .check(all);
  }
}
