package dev.converge.node.types;

import static dev.converge.node.testing.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import dev.converge.node.ConvergeNode;
import dev.converge.node.testing.LogCapture;
import dev.converge.node.testing.Waits;
import dev.converge.node.testkit.ClusterTestKit;
import dev.converge.pekko.EntityTestKit;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.EntityUnavailableException;
import dev.converge.pekko.ReadLevel;
import dev.converge.pekko.javadsl.CommandHandler;
import dev.converge.pekko.javadsl.EventHandler;
import dev.converge.pekko.javadsl.EventSourcedBehavior;
import dev.converge.pekko.javadsl.PersistenceId;
import dev.converge.pekko.javadsl.ReplicatedEventSourcing;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.Done;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What the author of a single-writer class is told about mistakes and stopped nodes. */
@Tag("integration")
class EntityDiagnosticsTest {
  record Hold(String by) {}

  /** Has no case for a second hold, except for one that throws with private data. */
  static final class Seat extends EventSourcedBehavior<Hold, Hold, String> {
    Seat(PersistenceId id) {
      super(id);
    }

    @Override
    public String emptyState() {
      return "";
    }

    @Override
    protected CommandHandler<Hold, Hold, String> commandHandler() {
      return (by, hold) -> by.isEmpty() ? Effect().persist(hold) : Effect().none();
    }

    @Override
    protected EventHandler<String, Hold> eventHandler() {
      var builder = newEventHandlerBuilder();
      builder.forState(String::isEmpty).onEvent(Hold.class, Hold::by);
      builder
          .forState("secret"::equals)
          .onEvent(
              Hold.class,
              (by, hold) -> {
                throw new IllegalStateException("held by " + by);
              });
      return builder.build();
    }
  }

  private static EntityType<Hold, Hold, String> seat(String name) {
    return ReplicatedEventSourcing.actorType(name, it -> new Seat(it.persistenceId()));
  }

  @Test
  void theTwoOptionsExcludeEachOther() {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> seat("seat").linearizable().withStates().concurrentWriters())
        .withMessageContaining("'seat' declares both");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> seat("seat").concurrentWriters().linearizable())
        .withMessageContaining("'seat' declares both");
    assertThat(seat("seat").linearizable().linearizable().isLinearizable()).isTrue();
  }

  @Test
  void theEntityKitRunsALinearizableTypeOnOneReplicaOnly() {
    var type = seat("seat").linearizable();
    assertThatIllegalArgumentException()
        .isThrownBy(() -> EntityTestKit.of(type, "a", "b"))
        .withMessageContaining("ClusterTestKit");
    assertThat(EntityTestKit.of(type, "a").at("a").run(new Hold("ada")).state()).isEqualTo("ada");
  }

  @Test
  void theLogNamesAMissingCaseButNotTheMessageOfAHandler() {
    var open = seat("open").concurrentWriters();
    var closed = seat("closed").concurrentWriters();
    try (var log = new LogCapture();
        var cluster = ClusterTestKit.start(2, open, closed)) {
      cluster.partition(2);
      for (ConvergeNode node : cluster.nodes()) {
        node.entities().get(open, "x").run(new Hold("ada")).toCompletableFuture().join();
        node.entities().get(closed, "x").run(new Hold("secret")).toCompletableFuture().join();
      }
      cluster.heal();
      cluster.awaitConverged();
      await("both warnings")
          .until(() ->
              !log.containing("open/x has 1 event").isEmpty()
                  && !log.containing("closed/x has 1 event").isEmpty());

      assertThat(log.containing("open/x has 1 event").get(0))
          .endsWith(
              "no case for " + Hold.class.getName() + " in the state java.lang.String; add one");
      assertThat(log.containing("held by secret")).isEmpty();
    }
  }

  @Test
  void aStoppingNodeFailsItsCommandsAsUnavailableAndLogsNoStackTrace() {
    var type = seat("seat").linearizable();
    try (var log = new LogCapture();
        var cluster = ClusterTestKit.start(2, type)) {
      var first = cluster.node(1).entityRefFor(type, "first");
      cluster
          .node(1)
          .entities()
          .get(type, "first")
          .run(new Hold("ada"))
          .toCompletableFuture()
          .join();
      cluster.partition(2);
      var entity = cluster.node(1).entities().get(type, "x");
      var undecided =
          cluster.node(1).entityRefFor(type, "x").ask(to -> new Hold("ada"), Waits.LIMIT);
      await("the event")
          .until(() ->
              entity
                  .get(ReadLevel.local(), null)
                  .toCompletableFuture()
                  .join()
                  .state()
                  .equals("ada"));
      cluster.stop(1);

      first.tell(new Hold("bob"));
      for (CompletionStage<?> failed :
          List.<CompletionStage<?>>of(
              undecided,
              first.<Done>ask(to -> new Hold("bob"), Waits.LIMIT),
              first.<Done>askWithStatus(to -> new Hold("bob"), Waits.LIMIT),
              entity.run(new Hold("bob")))) {
        assertThat(failed)
            .failsWithin(Waits.LIMIT)
            .withThrowableThat()
            .withCauseInstanceOf(EntityUnavailableException.class);
      }
      assertThat(log.containing("stopping the actor of seat|x"))
          .noneMatch(line -> line.contains("\tat "));
    }
  }
}
