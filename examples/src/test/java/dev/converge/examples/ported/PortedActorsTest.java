package dev.converge.examples.ported;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import dev.converge.examples.NodesInJvm;
import dev.converge.examples.actors.StockReplicas;
import dev.converge.node.ConvergeNode;
import dev.converge.pekko.EntityType;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Runs each event-sourced program on Pekko, and on Converge with its imports and factory replaced.
 */
@Tag("integration")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class PortedActorsTest {
  private static final String FACTORY = "dev.converge.pekko.javadsl.ReplicatedEventSourcing.";
  private static final String TEST_KIT =
      "pekko.actor.testkit.typed { single-expect-default = 60s, default-timeout = 60s }\n";

  /** A program, its constructor's arguments in the definition of its type, and its replies. */
  record Program(Class<?> source, String arguments, String replies) {
    @Override
    public String toString() {
      return source.getSimpleName();
    }
  }

  private final Map<Program, Class<?>> ported = new HashMap<>();
  private final List<ActorTestKit> kits = new ArrayList<>();
  private StockReplicas stock;
  private NodesInJvm nodes;

  List<Program> programs() {
    String raced = "|Ledger[taken={node-1=60, node-2=70}, raced=true]";
    return List.of(
        new Program(
            TimedAuction.class,
            "timers, replication",
            "ada leads|bob leads|Lot[leader=ada, amount=20, closedAt=[node-1, node-2]]|too late"),
        new Program(Blog.class, "replication", "one at 50|two at 50|one|three at 51|three"),
        new Program(WatchList.class, "replication", "[Alien, Heat]|[Alien, Heat]|[]|[Heat]|[Heat]"),
        new Program(CountedCart.class, "replication", "{tea=10}|{tea=5}|{tea=15}|{tea=15}"),
        new Program(
            BankAccount.class,
            "replication.persistenceId()",
            "Error(it is null)|Success(Active[balance=0])|Success(Active[balance=50])|Error(no funds)|Success(Closed[])|Error(it is Closed[])"),
        new Program(
            Printer.class,
            "replication.persistenceId()",
            "start a|end a|start b|end b|start c|end c|start d|end d"),
        new Program(
            Likes.class,
            "context, replication, null",
            "recovered 0|1 of 1|2 of 2|restarting 2|recovered 2|1 of 3|bye|stopped 3|recovered 3"),
        new Program(Shipment.class, "context, replication", "no quote|done: new, costs 4, L-7"),
        new Program(
            Overdraft.class,
            "replication",
            "Ledger[taken={node-1=60}, raced=false]|Ledger[taken={node-2=70}, raced=false]"
                + raced
                + raced));
  }

  @BeforeAll
  void start(@TempDir Path directory) throws Exception {
    List<EntityType<?, ?, ?>> types = new ArrayList<>();
    for (Program program : programs()) {
      ported.put(program, Port.of(program.source(), directory, factoryOf(program)));
      types.add((EntityType<?, ?, ?>) ported.get(program).getField("TYPE").get(null));
    }
    nodes =
        NodesInJvm.startWith(
            2,
            node -> {
              types.forEach(node::serve);
              return node;
            });
    for (int i = 0; i < 3; i++) {
      kits.add(
          ActorTestKit.create(
              "test" + i, ConfigFactory.parseString(TEST_KIT + StockReplicas.SETTINGS)));
    }
    for (int i = 0; i < 2; i++) {
      ConvergeNode node = nodes.nodes().get(i);
      node.attach(kits.get(i).system());
      // The first program may begin with a network partition.
      kits.get(i).createTestProbe().awaitAssert(() -> assertThat(node.isReady()).isTrue());
    }
    stock = new StockReplicas(kits.get(2));
  }

  private static List<Map.Entry<String, String>> factoryOf(Program program) {
    Type[] classes =
        ((ParameterizedType) program.source().getGenericSuperclass()).getActualTypeArguments();
    boolean isSingleWriter = program.arguments().endsWith("persistenceId()");
    String arguments =
        Arrays.stream(classes).map(PortedActorsTest::nameOf).collect(joining(", ", "<", ">"));
    String type =
        "dev.converge.pekko.EntityType<%s, %s, ?> TYPE = %s(\"%s\", (context, timers, replication) -> new %4$s(%5$s))%6$s"
            .formatted(
                nameOf(classes[0]),
                nameOf(classes[1]),
                FACTORY
                    + (isSingleWriter ? arguments : "")
                    + (program.source() == BankAccount.class ? "nullableActorType" : "actorType"),
                program,
                program.arguments(),
                isSingleWriter ? ".concurrentWriters()" : "");
    return List.of(
        Map.entry("String TYPE = \"" + program + "\"", type),
        isSingleWriter
            ? Map.entry(
                "new " + program + "(PersistenceId.of(TYPE, id))", FACTORY + "behavior(TYPE, id)")
            : Map.entry("site.replicated(", FACTORY + "behavior("));
  }

  private static String nameOf(Type type) {
    return type.getTypeName().replaceFirst(".*\\.", "").replace('$', '.');
  }

  @AfterAll
  void stop() {
    kits.forEach(ActorTestKit::shutdownTestKit);
    nodes.close();
  }

  @ParameterizedTest
  @MethodSource("programs")
  void a_program_gives_the_same_replies_in_the_same_order(Program program) throws Exception {
    Stage pekko = new Stage(List.of(kits.get(2), kits.get(2)), stock::partition);
    program.source().getMethod("run", Stage.class).invoke(null, pekko);
    assertThat(String.join("|", pekko.replies)).as("on Pekko").isEqualTo(program.replies());

    Stage converge = new Stage(kits, this::partition);
    ported.get(program).getMethod("run", Stage.class).invoke(null, converge);
    assertThat(converge.replies).isEqualTo(pekko.replies);
  }

  private void partition(boolean begins) {
    var faults = nodes.nodes().get(0).faults();
    if (begins) {
      faults.cut(Set.of("node-2"));
    } else {
      faults.heal();
    }
  }
}
