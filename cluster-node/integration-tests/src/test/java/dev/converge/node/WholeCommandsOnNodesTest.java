package dev.converge.node;

import static dev.converge.node.lifecycle.ClockedCluster.json;
import static dev.converge.node.testing.Waits.await;
import static dev.converge.node.types.Wallets.ACTOR;
import static dev.converge.node.types.Wallets.OPAQUE;
import static dev.converge.node.types.Wallets.PLAIN;
import static dev.converge.node.types.Wallets.save;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.crdt.clock.Dot;
import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.edge.client.internal.view.EngineView;
import dev.converge.engine.event.OriginId;
import dev.converge.engine.fold.Folded;
import dev.converge.engine.fold.UserCodeException;
import dev.converge.node.config.DatabaseConfig;
import dev.converge.node.config.NodeConfig.Resolver;
import dev.converge.node.console.ConsolePage;
import dev.converge.node.entity.DerivedType;
import dev.converge.node.lifecycle.ClockedCluster;
import dev.converge.node.lifecycle.ClockedCluster.Deployment;
import dev.converge.node.lifecycle.TestClock;
import dev.converge.node.region.TestPostgres;
import dev.converge.node.testing.Waits;
import dev.converge.node.testkit.ClusterTestKit;
import dev.converge.node.types.Wallets.Balances;
import dev.converge.node.types.Wallets.Event;
import dev.converge.node.types.Wallets.Save;
import dev.converge.pekko.Choice;
import dev.converge.pekko.EntityRef;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.RunOptions;
import dev.converge.pekko.WriteLevel;
import dev.converge.pekko.batch.Batch;
import dev.converge.pekko.feed.FeedCursor;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A transfer of several events keeps a wallet's total, whatever is set aside. */
@Tag("integration")
@Tag("any-partitions")
class WholeCommandsOnNodesTest {
  private static final List<EntityType<Save, Event, ?>> TYPES = List.of(PLAIN, ACTOR, OPAQUE);
  private static final Balances ONCE = new Balances(30, 70);
  private static final Deployment SERVED =
      new Deployment(Resolver.FIELD_MERGE, node -> node.serve(PLAIN));

  private static <T> T join(CompletionStage<T> stage) {
    return stage.toCompletableFuture().join();
  }

  private static <S> EntityRef<Save, Event, S> ref(
      ConvergeNode node, EntityType<Save, Event, S> type, String id) {
    return node.entities().get(type, id);
  }

  @Test
  void aNewClusterSetsACommandAsideWhicheverEventFailsAndDecidesItOnce() {
    try (var cluster = ClusterTestKit.start(3, PLAIN, ACTOR, OPAQUE)) {
      cluster.partition(3);
      for (var type : TYPES) {
        for (int at = 0; at <= 2; at++) {
          for (int node : List.of(1, 3)) {
            join(ref(cluster.node(node), type, "at-" + at).run(new Save(70, 2, at)));
          }
        }
      }
      cluster.heal();
      cluster.awaitConverged();

      for (var type : TYPES) {
        for (int at = 0; at <= 2; at++) {
          for (ConvergeNode node : cluster.nodes()) {
            var wallet = ref(node, type, "at-" + at);
            assertThat(join(wallet.get()).state()).hasToString(ONCE.toString());
            assertThat(join(wallet.conflicts()))
                .singleElement()
                .matches(it -> it.sides().size() == 3);
          }
          var wallet = ref(cluster.node(2), type, "at-" + at);
          var conflict = join(wallet.conflicts()).get(0).escalation();
          Choice<Save> apply = new Choice.Side<>(conflict.sides().last());
          assertThatThrownBy(() -> join(wallet.decide(conflict.id(), apply, RunOptions.DEFAULT)))
              .hasMessageContaining("still does not fit");
          join(wallet.run(Save.of(-60)));
          Choice<Save> choice = at == 1 ? new Choice.AsItIs<>() : apply;
          assertThat(join(wallet.decide(conflict.id(), choice, RunOptions.DEFAULT)).state())
              .hasToString((at == 1 ? new Balances(90, 10) : new Balances(20, 80)).toString());
        }
      }
      cluster.awaitConverged();
      for (ConvergeNode node : cluster.nodes()) {
        await("no conflict is left").until(() -> node.entities().conflicted().isEmpty());
      }
    }
  }

  @Test
  void aDecisionThatIsSetAsideItselfCannotApplyItsCommandTwice() {
    try (var cluster = ClusterTestKit.start(2, PLAIN)) {
      var one = ref(cluster.node(1), PLAIN, "w");
      var two = ref(cluster.node(2), PLAIN, "w");
      cluster.partition(2);
      join(one.run(Save.of(70)));
      join(two.run(Save.of(70)));
      cluster.heal();
      cluster.awaitConverged();
      join(one.run(Save.of(-70), RunOptions.DEFAULT.withLevel(WriteLevel.finality())));
      cluster.awaitConverged();
      Dot original = join(two.conflicts()).get(0).escalation().id();

      cluster.partition(2);
      HybridTimestamp spent = join(one.run(Save.of(70))).time();
      cluster.node(2).entities().clock().observe(spent);
      Dot copy =
          join(two.decide(original, new Choice.Side<>(original), RunOptions.DEFAULT))
              .written()
              .get(0);
      cluster.heal();
      cluster.awaitConverged();
      join(two.run(Save.of(-200)));

      assertThatThrownBy(() -> join(two.decide(copy, new Choice.Side<>(copy), RunOptions.DEFAULT)))
          .hasMessageContaining("decide conflict " + original);
      join(two.decide(original, new Choice.Side<>(original), RunOptions.DEFAULT));
      assertThat(join(two.decide(copy, new Choice.AsItIs<>(), RunOptions.DEFAULT)).state())
          .isEqualTo(new Balances(160, -60));
      assertThat(join(two.conflicts())).isEmpty();
    }
  }

  @Test
  void soDoBatchesRetriesAndMessagesToActors() {
    try (var cluster = ClusterTestKit.start(2, PLAIN, ACTOR)) {
      cluster.partition(2);
      for (ConvergeNode node : cluster.nodes()) {
        Batch batch = new Batch();
        batch.add(PLAIN, "bank/a", new Save(70, 7, 3));
        batch.add(PLAIN, "bank/b", Save.of(10));
        join(node.entities().run(batch, RunOptions.DEFAULT));

        RunOptions keyed = RunOptions.DEFAULT.withRequest(new OriginId("save-1"));
        join(ref(node, PLAIN, "retried").run(Save.of(70), keyed));
        RunOptions own =
            RunOptions.DEFAULT.withRequest(new OriginId(node.entities().self().name()));
        join(ref(node, PLAIN, "keyed").run(Save.of(70), own));

        node.entityRefFor(ACTOR, "told").tell(Save.of(70));
        await("the actor").until(() -> join(ref(node, ACTOR, "told").get()).state().savings == 70);
      }
      cluster.heal();
      cluster.awaitConverged();

      for (ConvergeNode node : cluster.nodes()) {
        RunOptions again = RunOptions.DEFAULT.withRequest(new OriginId("node-2"));
        assertThat(join(ref(node, PLAIN, "keyed").run(Save.of(70), again)).state()).isEqualTo(ONCE);
        assertThat(join(ref(node, PLAIN, "keyed").conflicts())).hasSize(1);
        assertThat(join(ref(node, PLAIN, "retried").get()).state()).isEqualTo(ONCE);
        assertThat(join(ref(node, PLAIN, "retried").conflicts())).isEmpty();
        assertThat(join(ref(node, PLAIN, "bank/a").get()).state()).isEqualTo(ONCE);
        assertThat(join(ref(node, PLAIN, "bank/b").get()).state()).isEqualTo(new Balances(80, 20));
        assertThat(join(ref(node, ACTOR, "told").get()).state()).hasToString(ONCE.toString());
      }
    }
  }

  @Test
  void hooksAndFinalWritesSeeAllEventsOfACommandWithOneOutcome() {
    Map<String, Boolean> hooked = new ConcurrentHashMap<>();
    var type =
        PLAIN.withFinalHook(event -> {
          hooked.merge(
              event.dot().toString(), event.outcome().effect().isPresent(), (a, b) -> a || b);
          return CompletableFuture.allOf();
        });
    try (var cluster = ClusterTestKit.start(2, type)) {
      cluster.partition(2);
      var outcomes =
          cluster.nodes().stream()
              .map(node -> ref(node, type, "x"))
              .map(it -> it.awaitOutcome(join(it.run(new Save(70, 70, 70))), Waits.LIMIT))
              .toList();
      cluster.heal();

      assertThat(outcomes)
          .extracting(it -> join(it).events().stream().filter(e -> e.effect().isPresent()).count())
          .containsExactlyInAnyOrder(71L, 0L);
      await("the hooks").until(() -> hooked.size() == 142);
      assertThat(hooked.values()).filteredOn(applied -> applied).hasSize(71);
    }
  }

  /** The commands are longer than a page of a fold, so that each would be divided somewhere. */
  @Test
  void historiesAndTheFeedAgreeAfterTheEventsHaveLeftMemory(@TempDir Path folder) {
    try (var cluster =
        new ClockedCluster(folder, 2, TestClock.inThePast(), () -> DatabaseConfig.DEFAULT)) {
      cluster.start(SERVED, 0, 1);
      for (int round = 0; round < 6; round++) {
        cluster.node(1).faults().cut(Set.of("node-1"));
        cluster.write(0, "wallet/x", save(99, 99, 0)).expect(200);
        cluster.write(1, "wallet/x", save(99, 99, 99)).expect(200);
        cluster.node(1).faults().heal();
        cluster.replicate();
        cluster.write(0, "wallet/x", save(-99, 1, 0)).expect(200);
        cluster.replicate();
      }
      cluster.settle();
      cluster.read(0, "wallet/x");
      cluster.awaitRelease(0);
      cluster.running().forEach(cluster::stop);
      cluster.start(SERVED, 0, 1);

      List<Folded<Event>> history = new ArrayList<>();
      while (history.size() < 6 * 202) {
        history.addAll(join(ref(cluster.node(0), PLAIN, "x").history(history.size(), 37)).events());
      }
      List<Boolean> effects = history.stream().map(it -> it.effect().isPresent()).toList();
      assertThat(effects)
          .isEqualTo(IntStream.range(0, 6 * 202).mapToObj(i -> i % 202 / 100 != 1).toList());
      List<Boolean> fed = new ArrayList<>();
      FeedCursor cursor = FeedCursor.START;
      while (fed.size() < effects.size()) {
        var page = join(cluster.node(1).entities().feed().page(cursor, 37));
        page.events().stream()
            .filter(it -> it.event().type().equals("wallet"))
            .forEach(it -> fed.add(it.event().outcome().effect().isPresent()));
        cursor = page.next();
      }
      assertThat(fed).isEqualTo(effects);
    }
  }

  @Test
  void theCommandOfAReturningNodeIsSetAsideAndDecidedOverHttpAfterACompaction(
      @TempDir Path folder) {
    try (var cluster =
        new ClockedCluster(folder, 3, TestClock.inThePast(), () -> DatabaseConfig.DEFAULT)) {
      cluster.restartEndedNodes();
      cluster.settings("converge.replicas.suspend-after = 10s");
      cluster.start(SERVED, 0, 1, 2);
      Suspensions.awaitConsent(cluster);
      cluster.node(2).faults().cut(Set.of("node-1", "node-2"));
      cluster.write(2, "wallet/x", save(70, 2, 2)).expect(200);
      await("the suspension")
          .until(() ->
              cluster.node(0).partitions().open().stream()
                  .allMatch(it -> it.replicas().suspended().size() == 1));
      cluster.write(0, "wallet/x", save(70, 1, 0)).expect(200);
      cluster.node(2).faults().heal();
      await("the recovered command").until(() -> conflicts(cluster).size() == 1);
      await("the return")
          .ignoreExceptions()
          .until(() -> cluster.get(2, "/v1/replicas").body().path("refusesWrites").isNull());
      assertThat(conflicts(cluster).at("/0/sides").findValues("originalTime")).hasSize(3);
      assertThat(cluster.read(0, "wallet/x").body().at("/state/savings").asInt()).isEqualTo(70);

      cluster.write(0, "wallet/x", save(-120, 120, 0)).expect(200);
      cluster.settle();
      cluster.read(0, "wallet/x");
      cluster.awaitRelease(0);
      cluster.stop(0); // which writes the snapshot
      cluster.start(SERVED, 0);
      cluster.pass(Duration.ofDays(100));
      cluster.awaitCompaction(0, "wallet/x");

      JsonNode conflict = conflicts(cluster).get(0);
      assertThat(conflict.path("setAside").asBoolean()).isTrue();
      JsonNode choice = json("{'choose':'%s'}", conflict.at("/sides/1/side").asText());
      JsonNode decided =
          cluster.post(0, "/v1/conflicts/" + conflict.path("id").asText(), choice, "").body();
      assertThat(decided.path("state")).isEqualTo(json("{'current':80,'savings':20}"));
      assertThat(conflicts(cluster)).isEmpty();
    }
  }

  @Test
  void regionsSetCommandsAsideLikeNodes(@TempDir Path folder) {
    Supplier<DatabaseConfig> databases =
        () ->
            new DatabaseConfig(
                DatabaseConfig.Kind.POSTGRESQL,
                TestPostgres.newDatabase(),
                "postgres",
                "",
                DatabaseConfig.Durability.POWER);
    try (var cluster = new ClockedCluster(folder, 2, TestClock.inThePast(), databases)) {
      cluster.useRegions();
      cluster.start(SERVED, 0, 1);
      cluster.post(1, "/v1/faults/partition", json("{'from':['node-1']}"), "").expect(200);
      cluster.write(0, "wallet/x", save(70, 1, 0)).expect(200);
      cluster.write(1, "wallet/x", save(70, 1, 1)).expect(200);
      cluster.node(1).faults().heal();

      await("the conflict").until(() -> conflicts(cluster).at("/0/sides").size() == 2);
      assertThat(conflicts(cluster).at("/0/setAside").asBoolean()).isTrue();
      assertThat(cluster.read(0, "wallet/x").body().at("/state/savings").asInt()).isEqualTo(70);
    }
  }

  @Test
  void theConsoleOffersOneDecisionForTheCommand(@TempDir Path folder) throws Exception {
    try (var cluster = ClusterTestKit.builder(2).configure(node -> node.serve(PLAIN)).start()) {
      cluster.partition(2);
      cluster.nodes().forEach(node -> join(ref(node, PLAIN, "x").run(Save.of(70))));
      cluster.heal();
      cluster.awaitConverged();
      var wallet = ref(cluster.node(1), PLAIN, "x");
      join(wallet.run(Save.of(-60)));

      try (ConsolePage page = ConsolePage.open(folder, cluster.uri(1))) {
        page.go("#/show?type=wallet&id=x");
        page.see("#conflict", "The command has no effect until you apply it");
        assertThat(page.texts("#conflict .side")).hasSize(2);
        assertThat(page.texts("#conflict button"))
            .containsExactly("Apply the command", "Dismiss the command");
        page.checkAccessibility();
        page.press("Apply the command");
        await("the decision").until(() -> join(wallet.get()).state().equals(new Balances(20, 80)));
        assertThat(page.takeErrors()).isEmpty();
      }
    }
  }

  @Test
  void aDevicesPreviewHasAllEventsOfACommandOrNone() {
    var view = new EngineView<>(new DerivedType<>(PLAIN) {});
    for (int at = 0; at <= 2; at++) {
      var stack = view.stack("x", null);
      JsonNode command = save(70, 2, at);
      assertThat(stack.add(command)).isNull();
      assertThatThrownBy(() -> stack.add(command)).isInstanceOf(UserCodeException.class);
      assertThat(stack.value()).hasToString("{\"current\":30,\"savings\":70}");
    }
  }

  private static JsonNode conflicts(ClockedCluster cluster) {
    return cluster.get(0, "/v1/conflicts").expect(200).body().path("conflicts");
  }
}
