package depot;

import com.typesafe.config.ConfigFactory;
import dev.converge.edge.client.EdgeClient;
import dev.converge.edge.client.EdgeConfig;
import dev.converge.node.ConvergeNode;
import dev.converge.node.config.EntitiesConfig;
import dev.converge.node.config.NodeConfig;
import dev.converge.node.config.NodeConfig.DocumentTypeConfig;
import dev.converge.node.config.NodeConfig.OnCreateCreate;
import dev.converge.node.config.NodeConfig.OnDeleteUpdate;
import dev.converge.node.config.NodeConfig.Resolver;
import dev.converge.pekko.CommandRefusedException;
import dev.converge.pekko.RunOptions;
import java.math.BigDecimal;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;

/** Uses the builders, a derived type and a device, as the manual of this release shows. */
public final class Depot {
  private Depot() {}

  /**
   * Runs a node and a device.
   *
   * @param port the first of two
   */
  public static void run(Path folder, int port) throws Exception {
    DocumentTypeConfig merged =
        new DocumentTypeConfig(
            Resolver.FIELD_MERGE, OnDeleteUpdate.UPDATE_WINS, OnCreateCreate.MERGE);
    NodeConfig config =
        NodeConfig.builder("depot-1")
            .dataDir(folder.resolve("depot-1"))
            .ports(port, port + 1)
            .entities(EntitiesConfig.DEFAULT.withPlugins(folder.resolve("no-plugins")))
            .documents(Map.of("profile", merged))
            .build();
    try (ConvergeNode node =
            ConvergeNode.builder(config)
                .settings(ConfigFactory.parseString("pekko.fail-mixed-versions = off"))
                .serve(Ledger.TYPE)
                .start();
        EdgeClient device =
            EdgeClient.open(
                EdgeConfig.in(folder.resolve("device").toFile())
                    .documents("profile")
                    .gateway("http://127.0.0.1:" + port))) {
      var ledger = node.entities().get(Ledger.TYPE, "main");
      Ledger.Event posting = new Ledger.Posted("cash", BigDecimal.TEN, Optional.empty());
      expect(1L, get(ledger.run(posting, RunOptions.DEFAULT.by("depot"))).state().events());
      get(ledger.run(new Ledger.Closed("cash")));
      Throwable refusal = get(ledger.run(posting).handle((answer, error) -> error));
      expect(
          true,
          refusal instanceof CommandRefusedException
              || refusal.getCause() instanceof CommandRefusedException);

      get(device.document("profile", "ada").patch(Map.of("name", "Ada")).verdict());
      expect(0, get(device.sync()).refused());
      expect("Ada", device.document("profile", "ada").view().value().at("/fields/name").asText());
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
