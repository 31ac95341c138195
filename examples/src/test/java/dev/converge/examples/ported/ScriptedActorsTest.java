package dev.converge.examples.ported;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import dev.converge.examples.NodesInJvm;
import dev.converge.examples.actors.StockReplicas;
import dev.converge.examples.ported.Script.Action;
import dev.converge.examples.ported.Script.Command;
import dev.converge.examples.ported.Script.Do;
import dev.converge.examples.ported.Script.Step;
import dev.converge.node.ConvergeNode;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.javadsl.ActorFactory;
import dev.converge.pekko.javadsl.ReplicatedEventSourcing;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Plays generated scripts on Pekko and on Converge. {@code -Dconverge.seed=N} replays one. */
@Tag("integration")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ScriptedActorsTest {
  private static final String SETTINGS =
      """
      pekko.actor.testkit.typed { single-expect-default = 60s, default-timeout = 60s }
      pekko.scheduler.implementation = dev.converge.examples.ported.VirtualTime
      """;

  private ActorTestKit kit;
  private NodesInJvm nodes;
  private ConvergeNode node;
  private EntityType<Command, Object, Integer> concurrent;
  private EntityType<Command, Object, Integer> linearizable;

  @BeforeAll
  @SuppressWarnings("unchecked") // the ported class has its own class of events
  void start(@TempDir Path directory) throws Exception {
    Class<?> ported =
        Port.of(
            Scripted.class,
            directory,
            List.of(
                Map.entry(
                    "String TYPE = \"Scripted\"",
                    ActorFactory.class.getName()
                        + "<Command, Done, Integer> FACTORY = (context, timers, it) -> new Scripted(context, timers, it.persistenceId())"),
                Map.entry("new Scripted(context, timers, PersistenceId.of(TYPE, id))", "null"),
                Map.entry(
                    "(state, done) -> after(state, done)",
                    "EventHandler.of((state, done) -> after(state, done))")));
    var factory = (ActorFactory<Command, Object, Integer>) ported.getField("FACTORY").get(null);
    concurrent = ReplicatedEventSourcing.actorType("concurrent", factory).concurrentWriters();
    linearizable = ReplicatedEventSourcing.actorType("linearizable", factory).linearizable();
    nodes = NodesInJvm.start(1, List.of(concurrent, linearizable));
    node = nodes.nodes().get(0);
    kit = ActorTestKit.create("test", ConfigFactory.parseString(SETTINGS + StockReplicas.SETTINGS));
    node.attach(kit.system());
    kit.createTestProbe().awaitAssert(() -> assertThat(node.isReady()).isTrue());
  }

  @AfterAll
  void stop() {
    kit.shutdownTestKit();
    nodes.close();
  }

  LongStream seeds() {
    Long seed = Long.getLong("converge.seed");
    return seed == null ? LongStream.rangeClosed(1, 1_000) : LongStream.of(seed);
  }

  @ParameterizedTest(name = "-Dconverge.seed={0}")
  @MethodSource("seeds")
  void a_script_has_the_same_trace(long seed) {
    compare(seed % 10 == 0 ? linearizable : concurrent, "seed-" + seed, Script.of(seed));
  }

  @Test
  void commands_by_reference_reset_the_receive_timeout() {
    List<Step> steps = new ArrayList<>(List.of(new Script.Start(true)));
    steps.add(byReference(new Do(1, 3, 0, Action.RECEIVE_TIMEOUT, 20, Do.only(Action.UNHANDLED))));
    for (int i = 0; i < 10; i++) {
      steps.addAll(List.of(new Script.Elapse(30), byReference(Do.only(Action.NONE))));
    }
    steps.addAll(List.of(new Script.Elapse(50), new Script.Passivate(List.of())));
    assertThat(compare(concurrent, "session", steps)).containsOnlyOnce("ignored");
  }

  private static Step byReference(Do command) {
    return new Script.Burst(List.of(new Script.Send(command, true)));
  }

  private List<String> compare(EntityType<Command, ?, ?> type, String id, List<Step> steps) {
    List<String> pekko = new ScriptRun(kit, Scripted.create(id), null).play(id, steps);
    List<String> converge =
        new ScriptRun(
                kit, ReplicatedEventSourcing.behavior(type, id), node.entityRefFor(type, id)::tell)
            .play(id, steps);
    for (int i = 0; i < Math.min(pekko.size(), converge.size()); i++) {
      assertThat(converge.get(i))
          .as("%s after %s", id, pekko.subList(Math.max(0, i - 8), i))
          .isEqualTo(pekko.get(i));
    }
    assertThat(converge).as(id).hasSameSizeAs(pekko);
    return converge;
  }
}
