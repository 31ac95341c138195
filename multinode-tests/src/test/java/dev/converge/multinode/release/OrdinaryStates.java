package dev.converge.multinode.release;

import com.typesafe.config.ConfigFactory;
import dev.converge.engine.fold.EventContext;
import dev.converge.node.ConvergeNode;
import dev.converge.node.config.NodeConfig;
import dev.converge.pekko.Effect;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.ReplicatedEntity;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;
import org.pcollections.HashTreePMap;
import org.pcollections.PMap;

/** A program for the API of 0.4.0, with states whose copies could behave differently. */
public final class OrdinaryStates {
  record Added(String item) {}

  static final class Line {
    int count;
  }

  record Lines(PMap<String, Line> lines) {}

  static final class Counts {
    final Map<String, Integer> counts =
        Collections.synchronizedMap(new TreeMap<>(String.CASE_INSENSITIVE_ORDER));
  }

  static final class Viewed {
    public final List<String> items;
    private final List<String> list = new ArrayList<>();

    Viewed() {
      items = Collections.unmodifiableList(list);
    }
  }

  static final class Account {
    static final Account EMPTY = new Account();

    String first;
  }

  static final class Tier {
    final List<String> perks = Arrays.asList("lounge");
  }

  static final class Tiers {
    static final Tier GOLD = new Tier();
  }

  record Member(Tier tier, int price) {}

  private static final List<Program<?>> PROGRAMS =
      List.of(
          modifying(
              "lines",
              () -> new Lines(HashTreePMap.singleton("tea", new Line())),
              (it, item) -> it.lines().get("tea").count++,
              it -> it.lines().get("tea").count),
          modifying(
              "counts",
              Counts::new,
              (it, item) -> it.counts.merge(item, 1, Integer::sum),
              it -> it.counts),
          modifying("viewed", Viewed::new, (it, item) -> it.list.add(item), it -> it.items),
          new Program<>(
              "account",
              () -> Account.EMPTY,
              (it, item) -> {
                Account next = new Account();
                next.first = it.equals(Account.EMPTY) ? item : it.first;
                return next;
              },
              it -> it.first),
          new Program<>(
              "member",
              () -> new Member(null, 0),
              (it, item) -> new Member(Tiers.GOLD, Tiers.GOLD.equals(it.tier()) ? 80 : 100),
              Member::price));

  private OrdinaryStates() {}

  private static <S> Program<S> modifying(
      String name, Supplier<S> empty, BiConsumer<S, String> handler, Function<S, ?> shown) {
    BiFunction<S, String, S> returning =
        (state, item) -> {
          handler.accept(state, item);
          return state;
        };
    return new Program<>(name, empty, returning, shown);
  }

  private static final class Program<S> extends ReplicatedEntity<Added, Added, S> {
    final EntityType<Added, Added, S> type;
    private final Supplier<S> empty;
    private final BiFunction<S, String, S> handler;
    private final Function<S, ?> shown;

    Program(
        String name, Supplier<S> empty, BiFunction<S, String, S> handler, Function<S, ?> shown) {
      this.type = EntityType.of(name, Added.class, id -> this);
      this.empty = empty;
      this.handler = handler;
      this.shown = shown;
    }

    @Override
    public S emptyState() {
      return empty.get();
    }

    @Override
    public Effect<Added> onCommand(S state, Added command) {
      return Effect.persist(command);
    }

    @Override
    public S onEvent(S state, Added event, EventContext context) {
      return handler.apply(state, event.item());
    }

    String run(ConvergeNode node, List<String> items) {
      var entity = node.entities().get(type, "a");
      items.forEach(item -> entity.run(new Added(item)).toCompletableFuture().join());
      return type.name() + "=" + shown.apply(entity.get().toCompletableFuture().join().state());
    }
  }

  /** Adds items to an entity of each type, and returns their states. */
  static String run(Path data, int port, List<String> items) throws Exception {
    var builder =
        ConvergeNode.builder(
            NodeConfig.builder("node-1")
                .dataDir(data)
                .http(new NodeConfig.Endpoint("127.0.0.1", port))
                .remote(new NodeConfig.Endpoint("127.0.0.1", port + 1))
                .build());
    // The class path of these tests has a test kit of another version of Pekko.
    builder.settings(ConfigFactory.parseString("pekko.fail-mixed-versions = off"));
    PROGRAMS.forEach(it -> builder.host(it.type));
    try (ConvergeNode node = builder.start()) {
      return PROGRAMS.stream().map(it -> it.run(node, items)).toList().toString();
    }
  }

  /** Takes the data directory, the first of two ports, and the items. */
  public static void main(String[] arguments) throws Exception {
    List<String> items = List.of(arguments).subList(2, arguments.length);
    System.out.println(run(Path.of(arguments[0]), Integer.parseInt(arguments[1]), items));
  }
}
