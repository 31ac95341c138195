package depot;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.typesafe.config.ConfigFactory;
import dev.converge.edge.client.EdgeClient;
import dev.converge.edge.client.EdgeConfig;
import dev.converge.edge.client.EdgeDocument;
import dev.converge.edge.client.Query;
import dev.converge.node.ConvergeNode;
import dev.converge.node.config.ConfigLoader;
import dev.converge.node.index.IndexQuery;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.PreconditionFailedException;
import dev.converge.pekko.RunOptions;
import dev.converge.pekko.feed.FeedCursor;
import java.math.BigDecimal;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;

/**
 * Uses partitions, a timer, a reaction, an index, attachments and queries on a device, as the
 * manual of this release shows.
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
        partitions.count = 2
        files.enabled = on
        documents.job.resolver = field-merge
        indexes.lot.by-price = [price]
      }
      """;

  private Depot() {}

  /**
   * Runs a node and a device.
   *
   * @param port the first of two
   */
  public static void run(Path folder, int port) throws Exception {
    CompletableFuture<Ledger.State> charged = new CompletableFuture<>();
    EntityType<Lot.Action, Lot.Action, Lot.State> lots =
        Lot.TYPE.onFinal(
            "charge",
            Lot.Close.class,
            (close, at) -> {
              BigDecimal price = BigDecimal.valueOf(at.state().price());
              Ledger.Event sale = new Ledger.Posted("sales", price, Optional.empty());
              return at.run(Ledger.TYPE, "main", sale).thenAccept(charged::complete);
            });
    var settings = ConfigFactory.parseString(SETTINGS.formatted(folder, port, port + 1));
    try (ConvergeNode node =
        ConvergeNode.builder(ConfigLoader.load(settings)).serve(Ledger.TYPE).serve(lots).start()) {
      expect(List.of(0, 1), node.hostedPartitions());
      sell(node, lots);
      expect(Map.of("sales", BigDecimal.TEN), get(charged).balances());
      expect(1L, node.entities().peek(lots, "north/vase").orElseThrow().closings());
      expect(List.of("charge"), node.entities().hooks().names());
      var page = get(node.entities().feed().partition(1).page(FeedCursor.START, 1));
      expect("north/vase", page.events().get(0).event().id());
      IndexQuery sold = IndexQuery.by("by-price").from(10);
      expect(1L, get(node.indexes().count(lots, sold)).count());
      useDevices(folder, "http://127.0.0.1:" + port);
    }
  }

  private static void sell(ConvergeNode node, EntityType<Lot.Action, Lot.Action, Lot.State> lots)
      throws Exception {
    var vase = node.entities().get(lots, "north/vase");
    get(vase.runIf(now -> now.state().price() < 10, new Lot.Bid(10), RunOptions.DEFAULT));
    Throwable outbid =
        get(
            vase.runIf(now -> now.state().price() < 9, new Lot.Bid(9), RunOptions.DEFAULT)
                .handle((answer, error) -> error));
    expect(
        true,
        outbid instanceof PreconditionFailedException
            || outbid.getCause() instanceof PreconditionFailedException);
    get(vase.run(new Lot.Open(Instant.now())));
  }

  private static void useDevices(Path folder, String gateway) throws Exception {
    EdgeConfig config = EdgeConfig.in(folder.resolve("device").toFile()).documents("job");
    try (EdgeClient device = EdgeClient.open(config.gateway(gateway))) {
      device.index("job", List.of(List.of("fields.due")));
      EdgeDocument job = device.document("job", device.newId("north/"));
      get(job.patch(Map.of("due", 3)).verdict());
      JsonNode photo = job.attach("photos", "pump".getBytes(UTF_8), "text/plain");
      expect(0, get(device.sync()).refused());
      expect("pump", new String(get(job.file(photo)), UTF_8));
      expect(1, device.count(Query.of("job").atLeast("fields.due", 3)));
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
