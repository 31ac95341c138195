package dev.converge.replica.entity;

import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.crdt.clock.CausalContext;
import dev.converge.crdt.clock.Dot;
import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.entity.internal.types.EventRecord;
import dev.converge.replica.entity.command.WaitingLimit;
import dev.converge.replica.wire.LoggedEvent;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.pekko.actor.testkit.typed.javadsl.TestInbox;
import org.junit.jupiter.api.Test;

class WakeupsTest {
  private final Queue<Runnable> soon = new ArrayDeque<>();
  private final Wakeups wakeups = new Wakeups(soon::add);
  private final TestInbox<EntityMsg> actors = TestInbox.create();
  private final List<ActorState> states = new ArrayList<>();

  private List<EntityHandle> entities(int count) {
    List<EntityHandle> all = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      states.add(new ActorState(new AtomicLong()));
      all.add(new EntityHandle("notes|" + i, states.get(states.size() - 1), WaitingLimit.DEFAULT));
      all.get(i).started(actors.getRef()::tell);
    }
    return all;
  }

  private void commit(List<EntityHandle> entities) {
    EventRecord event =
        new EventRecord(
            new Dot(ReplicaId.of("a"), 1),
            HybridTimestamp.ZERO,
            CausalContext.empty(),
            1,
            null,
            new byte[32],
            new byte[0]);
    entities.forEach(
        entity -> entity.inbox.rows.add(new LoggedEvent(event, 1), event.dot().replica()));
    wakeups.committed(entities);
  }

  @Test
  void a_small_commit_wakes_at_once() {
    commit(entities(Wakeups.BUSY - 1));
    assertThat(actors.getAllReceived()).hasSize(Wakeups.BUSY - 1);
    assertThat(soon).isEmpty();
  }

  @Test
  void under_load_only_watched_entities_and_those_with_many_rows_wake() {
    List<EntityHandle> entities = entities(Wakeups.BUSY);
    states.get(0).isWatched = true;
    commit(entities);
    assertThat(actors.getAllReceived()).hasSize(1);

    commit(Collections.nCopies(Wakeups.ENOUGH, entities.get(1)));
    assertThat(actors.getAllReceived()).hasSize(1);
  }

  @Test
  void when_the_load_ends_each_entity_that_still_has_rows_wakes_once() {
    List<EntityHandle> entities = entities(Wakeups.BUSY);
    for (int round = 0; round < 2; round++) {
      for (int i = 0; i < 3; i++) {
        commit(entities);
        soon.remove().run();
      }
      assertThat(actors.getAllReceived()).isEmpty();
      entities.get(0).inbox.rows.take();

      soon.remove().run();
      assertThat(actors.getAllReceived()).hasSize(Wakeups.BUSY - 1);
      assertThat(soon).isEmpty();
      entities.forEach(entity -> entity.isFrontierNotified.set(false));
    }
  }
}
