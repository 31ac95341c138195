package dev.converge.embedding;

import com.typesafe.config.ConfigFactory;
import dev.converge.engine.fold.EventContext;
import dev.converge.node.ConvergeNode;
import dev.converge.node.config.AccessConfig;
import dev.converge.node.config.NodeConfig;
import dev.converge.node.config.NodeConfig.Endpoint;
import dev.converge.node.config.NodeConfig.Peer;
import dev.converge.node.lifecycle.StartupException;
import dev.converge.node.store.Consistency;
import dev.converge.node.store.Element;
import dev.converge.node.store.Key;
import dev.converge.node.store.StoreType;
import dev.converge.pekko.Effect;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.ReadLevel;
import dev.converge.pekko.ReplicatedEntity;
import dev.converge.pekko.RunOptions;
import dev.converge.pekko.WriteLevel;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.locks.LockSupport;

/** An application that embeds two nodes, writes at one, and prints what it reads at the other. */
final class TwoNodes {
  /** Routes that each load other libraries. */
  static final List<String> ROUTES =
      List.of(
          "/",
          "/manual/java.html",
          "/metrics",
          "/v1/cluster",
          "/v1/data/online",
          "/v1/entities/sum/x",
          "/v1/nodes/b/status",
          "/v1/openapi.json",
          "/v1/status");

  private static final Duration TIMEOUT = Duration.ofMinutes(1);
  private static final Duration POLL = Duration.ofMillis(20);

  record Add(long by) {}

  private static final class Sum extends ReplicatedEntity<Add, Add, Long> {
    @Override
    public Long emptyState() {
      return 0L;
    }

    @Override
    public Effect<Add> onCommand(Long sum, Add add) {
      return Effect.persist(add);
    }

    @Override
    public Long onEvent(Long sum, Add add, EventContext context) {
      return sum + add.by();
    }
  }

  private TwoNodes() {}

  public static void main(String[] args) throws Exception {
    Path directory = Path.of(args[0]);
    List<Endpoint> ports = Ports.free(4);
    Peer first = new Peer("a", ports.get(0), ports.get(1));
    Peer second = new Peer("b", ports.get(2), ports.get(3));
    var sum = EntityType.of("sum", Sum::new).withStates();
    var online = Key.of("online", StoreType.ORSET);
    try (ConvergeNode a = start(directory, first, second, sum);
        ConvergeNode b = start(directory, second, first, sum)) {
      awaitReady(a);
      awaitReady(b);
      RunOptions majority = RunOptions.DEFAULT.withLevel(WriteLevel.majority()).withLimit(TIMEOUT);
      await(b.entities().get(sum, "x").run(new Add(5), majority));
      await(
          b.store()
              .update(
                  online,
                  (set, writer) -> set.add(writer.replica(), Element.of("ada")),
                  Consistency.all(TIMEOUT)));

      long total = await(a.entities().get(sum, "x").get(ReadLevel.majority(), TIMEOUT)).state();
      System.out.println("entity at a: " + total);
      boolean isStored = await(a.store().get(online, Consistency.LOCAL)).isPresent();
      System.out.println("store at a: " + isStored);
      HttpClient http = HttpClient.newHttpClient();
      for (String route : ROUTES) {
        URI uri = URI.create("http://" + first.http().host() + ":" + first.http().port() + route);
        HttpRequest request = HttpRequest.newBuilder(uri).timeout(TIMEOUT).build();
        int status = http.send(request, BodyHandlers.discarding()).statusCode();
        System.out.println("GET " + route + ": " + status);
      }
    }
  }

  private static ConvergeNode start(Path directory, Peer self, Peer other, EntityType<?, ?, ?> type)
      throws StartupException {
    NodeConfig config =
        NodeConfig.builder(self.name())
            .access(AccessConfig.ANONYMOUS_OPERATORS)
            .dataDir(directory.resolve(self.name()))
            .http(self.http())
            .remote(self.remote())
            .peers(List.of(other))
            .build();
    return ConvergeNode.builder(config)
        .settings(ConfigFactory.parseString("converge.link.secret = the-two-test-nodes"))
        .host(type)
        .serve(type)
        .start();
  }

  private static void awaitReady(ConvergeNode node) {
    long start = System.nanoTime();
    while (!node.isReady()) {
      if (System.nanoTime() - start > TIMEOUT.toNanos()) {
        throw new IllegalStateException(node.name() + " is not ready: " + node.notReadyCause());
      }
      LockSupport.parkNanos(POLL.toNanos());
    }
  }

  private static <T> T await(CompletionStage<T> stage) {
    return stage.toCompletableFuture().join();
  }
}
