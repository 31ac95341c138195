package dev.converge.replica.entity.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.converge.crdt.clock.Dot;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.engine.conflict.ConflictResolver;
import dev.converge.engine.conflict.Decision;
import dev.converge.engine.conflict.Resolvers;
import dev.converge.engine.fold.EventContext;
import dev.converge.pekko.CommandAuthor;
import dev.converge.pekko.Effect;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.NodeClock;
import dev.converge.pekko.ReplicatedEntity;
import dev.converge.pekko.StaleContextException;
import dev.converge.replica.entity.memory.EntityKind;
import dev.converge.replica.entity.memory.EntityMemory;
import dev.converge.replica.entity.memory.FoldLimits;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Writes to a custom type by an author who has missed an event below the floor. */
class StaleWritesTest {
  private static final ReplicaId SELF = ReplicaId.of("n1");
  private static final Dot FIRST = new Dot(SELF, 1);

  record Entry(String kind) {}

  /** A log in which each kind of entry uses its context in another way, or not at all. */
  private static final class Log extends ReplicatedEntity<Entry, Entry, List<String>> {
    @Override
    public List<String> emptyState() {
      return List.of();
    }

    @Override
    public Effect<Entry> onCommand(List<String> state, Entry command) {
      return Effect.persist(command);
    }

    @Override
    public Effect<Entry> onCommand(
        List<String> state, Entry command, CommandAuthor<List<String>> author) {
      boolean isKnown = command.kind().equals("author") && author.state().contains("author");
      return isKnown ? Effect.none() : onCommand(state, command);
    }

    @Override
    public List<String> onEvent(List<String> state, Entry event, EventContext context) {
      boolean clears =
          event.kind().equals("dependencies") && context.dependencies().contains(FIRST);
      List<String> next = new ArrayList<>(clears ? List.of() : state);
      next.add(event.kind());
      return next;
    }

    @Override
    public ConflictResolver<List<String>, Entry> conflicts() {
      return Resolvers.custom(
          event -> Set.of("key", "declared").contains(event.kind()) ? Set.of("key") : Set.of(),
          conflict -> Decision.discard("concurrent"));
    }

    @Override
    public boolean usesContext(Entry command) {
      return !command.kind().equals("declared");
    }
  }

  private final Log log = new Log();
  private final EntityKind<Entry, Entry, List<String>> kind =
      EntityKind.of(EntityType.<Entry, Entry, List<String>>of("log", Entry.class, id -> log), log);
  private final LiveEntity<Entry, Entry, List<String>> live =
      new LiveEntity<>(
          kind,
          "l",
          log,
          new EntityMemory<>(
              "log|l", SELF, kind, EntityMemory.nothing(kind.model()), FoldLimits.DEFAULT),
          new NodeClock(() -> 1_000));

  @BeforeEach
  void writeAnEventThatIsBelowTheFloor() {
    live.run(new Entry("key"), CommandRequest.PLAIN);
    live.memory().positions().learned(FIRST, 7, 1);
  }

  private CommandResult<List<String>> run(String entry, long seen) {
    VersionVector floor = VersionVector.empty().with(SELF, 9);
    return live.run(
        new Entry(entry),
        new CommandRequest(
            null,
            VersionVector.empty().with(SELF, seen),
            null,
            List.of(),
            null,
            null,
            null,
            null,
            floor));
  }

  @ParameterizedTest
  @ValueSource(strings = {"key", "dependencies", "author"})
  void aWriteThatDependsOnItsContextIsHeldUnlessNothingWasMissed(String entry) {
    assertThatThrownBy(() -> run(entry, 6))
        .isInstanceOf(StaleContextException.class)
        .hasMessageContaining("log/l");
    assertThat(live.state()).containsExactly("key");
    assertThat(run(entry, 7).state()).endsWith(entry).hasSize(entry.equals("dependencies") ? 1 : 2);
  }

  @Test
  void aWriteThatIgnoresItsContextIsAppliedWithoutADeclaration() {
    assertThat(run("plain", 0).state()).containsExactly("key", "plain");
  }

  @Test
  void noEventIsConcurrentWithOneBelowTheFloor() {
    CommandResult<List<String>> decided = run("declared", 0);
    assertThat(decided.state()).containsExactly("key", "declared");
    assertThat(decided.events().get(0).context().contains(FIRST)).isTrue();
  }
}
