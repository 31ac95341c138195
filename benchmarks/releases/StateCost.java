import dev.converge.engine.fold.EventContext;
import dev.converge.node.ConvergeNode;
import dev.converge.node.config.NodeConfig;
import dev.converge.pekko.Effect;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.ReplicatedEntity;
import dev.converge.pekko.RunOptions;
import dev.converge.pekko.WriteLevel;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Scanner;
import java.util.WeakHashMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/** One side of state-cost.mjs. Reads "TYPE COMMANDS" lines, and prints the CPU µs per command. */
public final class StateCost {
  private static final int ENTITIES = 100;
  private static final int ENTRIES = 1_000;

  record Added(String item, long count) {}

  record Stock(long total, Map<String, Long> counts) {}

  private StateCost() {}

  public static void main(String[] arguments) throws Exception {
    Map<String, Long> full = new HashMap<>();
    IntStream.range(0, ENTRIES).forEach(i -> full.put("item" + i, 0L));
    BiFunction<Stock, Added, Stock> counting =
        (it, event) -> new Stock(it.total() + event.count(), it.counts());
    BiFunction<Stock, Added, Stock> modifying =
        (it, event) -> {
          it.counts().merge(event.item(), event.count(), Long::sum);
          return it;
        };
    Map<String, EntityType<Added, Added, Stock>> types =
        Map.of(
            "small", type("small", Map::of, counting),
            "large", type("large", () -> Map.copyOf(full), counting),
            "mutable", type("mutable", () -> new HashMap<>(full), modifying),
            "opaque", type("opaque", () -> new WeakHashMap<>(full), modifying),
            "rebuilt", type("rebuilt", () -> new WeakHashMap<>(full), modifying));
    int port = Integer.parseInt(arguments[1]);
    var builder =
        ConvergeNode.builder(
            NodeConfig.builder("node-1")
                .dataDir(Path.of(arguments[0]))
                .http(new NodeConfig.Endpoint("127.0.0.1", port))
                .remote(new NodeConfig.Endpoint("127.0.0.1", port + 1))
                .build());
    types.values().forEach(builder::serve);
    ConvergeNode node = builder.start();
    for (Scanner in = new Scanner(System.in); in.hasNext(); ) {
      var type = types.get(in.next());
      int commands = in.nextInt();
      if (type.name().equals("rebuilt")) {
        System.out.println("cost " + finalWrites(node, type, commands));
        continue;
      }
      long before = cpuNanos();
      for (int round = 0; round < commands / ENTITIES; round++) {
        Added added = new Added("item" + round % ENTRIES, 1);
        CompletableFuture.allOf(
                IntStream.range(0, ENTITIES)
                    .mapToObj(
                        id -> node.entities().get(type, "e" + id).run(added).toCompletableFuture())
                    .toArray(CompletableFuture<?>[]::new))
            .join();
      }
      System.out.println("cost " + (cpuNanos() - before) / 1e3 / commands);
    }
    node.stop();
  }

  /** A final write responds with the state after its event, which costs what a late event does. */
  private static double finalWrites(
      ConvergeNode node, EntityType<Added, Added, Stock> type, int commands) {
    var entity = node.entities().get(type, "e" + System.nanoTime());
    Added added = new Added("item0", 1);
    for (int i = 0; i < ENTRIES; i++) {
      entity.run(added).toCompletableFuture().join();
    }
    RunOptions isFinal = RunOptions.DEFAULT.withLevel(WriteLevel.finality());
    long before = cpuNanos();
    for (int i = 0; i < commands; i++) {
      entity.run(added, isFinal).toCompletableFuture().join();
    }
    return (cpuNanos() - before) / 1e3 / commands;
  }

  private static long cpuNanos() {
    return ProcessHandle.current().info().totalCpuDuration().orElseThrow().toNanos();
  }

  private static EntityType<Added, Added, Stock> type(
      String name, Supplier<Map<String, Long>> counts, BiFunction<Stock, Added, Stock> handler) {
    return EntityType.<Added, Added, Stock>of(
            name,
            () ->
                new ReplicatedEntity<Added, Added, Stock>() {
                  @Override
                  public Stock emptyState() {
                    return new Stock(0, counts.get());
                  }

                  @Override
                  public Effect<Added> onCommand(Stock state, Added command) {
                    return Effect.persist(command);
                  }

                  @Override
                  public Stock onEvent(Stock state, Added event, EventContext context) {
                    return handler.apply(state, event);
                  }
                })
        .withStates();
  }
}
