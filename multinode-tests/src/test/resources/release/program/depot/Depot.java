package depot;

import com.typesafe.config.ConfigFactory;
import dev.converge.client.Command;
import dev.converge.client.ConvergeClient;
import dev.converge.client.Find;
import dev.converge.client.Read;
import dev.converge.edge.client.EdgeClient;
import dev.converge.edge.client.EdgeConfig;
import dev.converge.engine.testkit.EntityLaws;
import dev.converge.engine.testkit.Linearizability;
import dev.converge.engine.testkit.Linearizability.Operation;
import dev.converge.engine.testkit.Linearizability.Step;
import dev.converge.escrow.Escrow;
import dev.converge.escrow.EscrowCommand;
import dev.converge.node.ConvergeNode;
import dev.converge.node.config.ConfigLoader;
import dev.converge.node.ddata.DistributedData;
import dev.converge.node.ddata.Key;
import dev.converge.node.ddata.PNCounterMap;
import dev.converge.node.ddata.PNCounterMapKey;
import dev.converge.node.ddata.Replicator;
import dev.converge.node.entity.ClaimType;
import dev.converge.node.index.IndexQuery;
import dev.converge.node.testkit.ClusterTestKit;
import dev.converge.pekko.ReadLevel;
import dev.converge.pekko.RunOptions;
import dev.converge.pekko.WriteLevel;
import dev.converge.pekko.batch.Batch;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.actor.typed.javadsl.AskPattern;

/**
 * Uses escrows, leases, linearizable types, the test kits, actors, Distributed Data, ordinary
 * classes, batches, claims, a timer per item, text search and sums, as the manual of the latest
 * release shows.
 */
public final class Depot {
  private static final String SETTINGS =
      """
      pekko.fail-mixed-versions = off
      converge {
        node { name = depot-1, data-dir = "%1$s/depot-1" }
        entities.plugins = "%1$s/no-plugins"
        http.port = %2$d
        remote.port = %3$d
        documents.job.resolver = field-merge
        indexes.job.words = ["text(fields.title)"]
        indexes.lot.by-price = [price]
      }
      """;

  private Depot() {}

  /**
   * Runs a node, a client and a device.
   *
   * @param port the first of two
   */
  public static void run(Path folder, int port) throws Exception {
    CompletableFuture<String> expired = new CompletableFuture<>();
    var seats =
        Seats.TYPE.onFinal(
            "tell",
            Seats.Expire.class,
            (expire, at) -> CompletableFuture.completedFuture(expired.complete(expire.seat())));
    var settings = ConfigFactory.parseString(SETTINGS.formatted(folder, port, port + 1));
    try (ConvergeNode node =
        ConvergeNode.builder(ConfigLoader.load(settings))
            .serve(Lot.TYPE)
            .serve(seats)
            .serve(Safe.TYPE)
            .serve(Shelf.TYPE)
            .readyAfter(CompletableFuture.completedFuture("prepared"))
            .start()) {
      Batch batch = new Batch();
      var vase = batch.add(Lot.TYPE, "vase", new Lot.Bid(10));
      batch.add(Lot.TYPE, "lamp", new Lot.Bid(5));
      RunOptions isFinal = RunOptions.DEFAULT.withLevel(WriteLevel.finality());
      expect(10L, get(node.entities().run(batch, isFinal)).of(vase).state().price());
      var totals = get(node.indexes().aggregate(Lot.TYPE, IndexQuery.by("by-price"), 0));
      expect(15, totals.groups().get(0).sum().orElseThrow().intValue());

      var claim = node.entities().get(ClaimType.TYPE, "name");
      var taken = get(claim.run(ClaimType.take("ada"), RunOptions.DEFAULT));
      get(claim.awaitOutcome(taken, Duration.ofMinutes(1)));
      expect("ada", get(claim.run(ClaimType.take("bob"), isFinal)).state().owner());

      node.entityRefFor(seats, "hall").tell(new Seats.Hold("7A", Instant.now()));
      expect("7A", get(expired));
      useClients(folder, "http://127.0.0.1:" + port);

      var safe = node.entities().get(Safe.TYPE, "main");
      get(safe.run(new Safe.Deposit(7)));
      expect(7, get(safe.run(new Safe.Count())).state().getCounted());
      useActors(node);

      var tea = node.entities().get(Escrow.TYPE, "tea");
      get(tea.run(new EscrowCommand.Add(5)));
      expect(2L, get(tea.run(new EscrowCommand.Take(3))).state().available());
    }
    useTestKits();
  }

  private static void useTestKits() throws Exception {
    EntityLaws.of(Lot.TYPE).events(random -> new Lot.Bid(random.nextInt(5))).check();
    Linearizability.check(
        "",
        (String holder, String buyer) ->
            holder.isEmpty() ? new Step<>(buyer, "sold") : new Step<>(holder, "refused"),
        List.of(new Operation<>("ada", "sold", 1, 2), new Operation<>("bob", "refused", 3, 4)));
    try (ClusterTestKit cluster =
            ClusterTestKit.builder(2)
                .settings("pekko.fail-mixed-versions = off")
                .configure(node -> node.serve(Stock.TYPE).host(Wallet.TYPE))
                .start();
        ConvergeClient client = ConvergeClient.of(cluster.uri(2))) {
      get(cluster.node(1).entities().get(Stock.TYPE, "tea").run(new Stock.Change(5)));
      var stock = cluster.node(2).entities().get(Stock.TYPE, "tea");
      expect(5L, get(stock.get(ReadLevel.linearizable(), null)).state().units());
      var read = get(client.entities("stock").get("tea", Read.LINEARIZABLE));
      expect(5, read.state().path("units").asInt());

      cluster.partition(2);
      for (ConvergeNode node : cluster.nodes()) {
        get(node.entities().get(Wallet.TYPE, "ada").run(new Wallet.Deposit(50)));
      }
      cluster.restart(2);
      cluster.heal();
      cluster.awaitConverged();
      var entities = cluster.node(2).entities();
      expect(new Wallet.State(100, 0), get(entities.get(Wallet.TYPE, "ada").get()).state());
      expect(false, entities.warnings().toString().contains("stock"));
    }
  }

  private static void useActors(ConvergeNode node) throws Exception {
    var shelf = get(node.entities().get(Shelf.TYPE, "top").run(new Shelf.Put("tea"))).state();
    expect(Set.of("tea"), shelf.items().getElements());

    DistributedData data = DistributedData.get(node.system());
    Key<PNCounterMap<Long>> key = PNCounterMapKey.create("visits");
    CompletionStage<Replicator.UpdateResponse<PNCounterMap<Long>>> updated =
        AskPattern.ask(
            data.replicator(),
            replyTo ->
                new Replicator.Update<>(
                    key,
                    PNCounterMap.create(),
                    Replicator.writeLocal(),
                    replyTo,
                    visits -> visits.increment(data.selfUniqueAddress(), 5L, 2)),
            Duration.ofMinutes(1),
            node.system().scheduler());
    expect(new Replicator.UpdateSuccess<>(key), get(updated));
  }

  private static void useClients(Path folder, String url) throws Exception {
    EdgeConfig config = EdgeConfig.in(folder.resolve("device").toFile()).documents("job");
    try (EdgeClient device = EdgeClient.open(config.gateway(url));
        ConvergeClient client = ConvergeClient.of(URI.create(url))) {
      var jobs =
          device.batch(
              batch -> {
                batch.document("job", "1").patch(Map.of("title", "Crème Brûlée"));
                batch.document("job", "2").patch(Map.of("title", "Apple tart"));
              });
      get(jobs.verdict());
      Command patch = Command.of("patch").with("fields", Map.of("title", "Crème fraîche"));
      expect(1, get(client.run(new dev.converge.client.Batch().add("job", "3", patch))).size());
      expect(2L, get(client.entities("job").count(Find.by("words").search("creme"))));

      var billing = client.lease("billing", "ada", Duration.ofMinutes(1));
      get(get(billing.acquire(cause -> {})).orElseThrow().release());
    }
  }

  private static <T> T get(CompletionStage<T> stage) throws Exception {
    return stage.toCompletableFuture().get(60, TimeUnit.SECONDS);
  }

  private static void expect(Object expected, Object actual) {
    if (!Objects.equals(expected, actual)) {
      throw new AssertionError("expected " + expected + ", got " + actual);
    }
  }
}
