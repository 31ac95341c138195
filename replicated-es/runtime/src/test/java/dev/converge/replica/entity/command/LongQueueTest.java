package dev.converge.replica.entity.command;

import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.engine.event.OriginId;
import dev.converge.engine.fold.EventContext;
import dev.converge.entity.internal.types.DeltaEntity;
import dev.converge.entity.internal.types.EventRecord;
import dev.converge.pekko.CommandAuthor;
import dev.converge.pekko.Effect;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.NodeClock;
import dev.converge.pekko.ReplicatedEntity;
import dev.converge.replica.entity.memory.EntityKind;
import dev.converge.replica.entity.memory.EntityMemory;
import dev.converge.replica.entity.memory.FoldLimits;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A device's long queue, each write of which names only the one before it. */
class LongQueueTest {
  private static final ReplicaId SELF = ReplicaId.of("n1");
  private static final int WRITES = 2_000;

  /** One more; the event says how many its author had seen. */
  record Step(int seen) {}

  private static final class Steps extends ReplicatedEntity<Step, Step, Integer>
      implements DeltaEntity {
    int folded;
    int lastSeen;

    @Override
    public Integer emptyState() {
      return 0;
    }

    @Override
    public Effect<Step> onCommand(Integer state, Step command) {
      return Effect.persist(command);
    }

    @Override
    public Effect<Step> onCommand(Integer state, Step command, CommandAuthor<Integer> author) {
      lastSeen = author.state();
      return Effect.persist(new Step(lastSeen));
    }

    @Override
    public Integer onEvent(Integer state, Step event, EventContext context) {
      folded++;
      return state + 1;
    }
  }

  private final Steps steps = new Steps();
  private final EntityKind<Step, Step, Integer> kind =
      EntityKind.of(EntityType.<Step, Step, Integer>of("steps", Step.class, id -> steps), steps);
  private final LiveEntity<Step, Step, Integer> live =
      new LiveEntity<>(
          kind,
          "s",
          steps,
          new EntityMemory<>(
              "steps|s", SELF, kind, EntityMemory.nothing(kind.model()), FoldLimits.DEFAULT),
          new NodeClock(() -> 1_000));
  private long lsn;

  private EventRecord run(CommandRequest request) {
    EventRecord event = live.run(new Step(0), request).events().get(0);
    live.memory().positions().learned(event.dot(), ++lsn, lsn);
    return event;
  }

  private EventRecord write(String device, int number) {
    List<OriginId> own = number == 1 ? List.of() : List.of(name(device, number - 1));
    VersionVector nothing = VersionVector.empty();
    return run(
        new CommandRequest(
            name(device, number), nothing, 1L, own, null, null, null, null, nothing));
  }

  private static OriginId name(String device, int number) {
    return new OriginId("~" + device + ".run." + number);
  }

  @Test
  void eachWriteOfTwoInterleavedQueuesCostsTheSameAndSeesJustItsOwnPast() {
    for (int number = 1; number <= WRITES; number++) {
      for (String device : List.of("ann", "bob")) {
        EventRecord event = write(device, number);
        assertThat(steps.lastSeen).as("what %s had seen", device).isEqualTo(number - 1);
        assertThat(event.context().cloud()).hasSizeLessThanOrEqualTo(100);
      }
      if (number % 500 == 0) {
        live.memory().evict(live.memory().replica().fold().size());
      }
    }
    assertThat(live.state()).isEqualTo(2 * WRITES);
    assertThat(steps.folded).isLessThan(3 * 2 * WRITES);
  }

  @Test
  void aWriteBuildsOnTheLowerNumbersOfItsRunAndOnNoOthers() {
    for (int number = 1; number <= 5; number++) {
      write("ann", number);
      write("bob", number);
    }
    VersionVector nothing = VersionVector.empty();
    List<OriginId> own = List.of(name("ann", 3));
    run(new CommandRequest(name("ann", 9), nothing, 1L, own, null, null, null, null, nothing));
    assertThat(steps.lastSeen).isEqualTo(3);
  }
}
