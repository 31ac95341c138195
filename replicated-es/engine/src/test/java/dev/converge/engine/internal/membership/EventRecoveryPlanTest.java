package dev.converge.engine.internal.membership;

import static dev.converge.engine.support.Events.event;
import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.crdt.clock.CausalContext;
import dev.converge.crdt.clock.Dot;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.engine.event.OriginId;
import dev.converge.engine.event.ReplicatedEvent;
import dev.converge.engine.support.Events;
import dev.converge.engine.support.Note;
import dev.converge.engine.support.RandomHistory;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class EventRecoveryPlanTest {
  private static final Note NOTE = Note.on("title", "a");
  private final ReplicatedEvent<Note> first =
      event("node-3:2", 20, NOTE, "node-3:1", "node-1:1", "node-1:2", "node-2:3");
  private final ReplicatedEvent<Note> second =
      event("node-3:3", 30, "request-9", NOTE, "node-3:2", "node-1:1", "node-2:9");

  @Test
  void anEventKeepsItsOriginIdOrGetsOneOfItsDotAndContent() {
    assertThat(EventRecoveryPlan.originOf(second)).isEqualTo(new OriginId("request-9"));
    assertThat(EventRecoveryPlan.originOf(first).value()).startsWith("carried:node-3:2:");
    ReplicatedEvent<Note> other = event("node-3:2", 20, Note.on("title", "b"));
    assertThat(EventRecoveryPlan.originOf(other)).isNotEqualTo(EventRecoveryPlan.originOf(first));
  }

  @Test
  void aContextIsWhatIsStillThereWithWhatCameBackUnderItsNewName() {
    VersionVector valid =
        VersionVector.of(
            Map.of(
                ReplicaId.of("node-1"),
                1L,
                ReplicaId.of("node-2"),
                4L,
                ReplicaId.of("node-3"),
                1L));
    EventRecoveryPlan plan = new EventRecoveryPlan(valid);
    Dot now = new Dot(new ReplicaId("node-3", 7), 1);
    assertThat(plan.contextOf(first))
        .isEqualTo(
            CausalContext.ofDots(
                Dot.parse("node-3:1"), Dot.parse("node-1:1"), Dot.parse("node-2:3")));
    plan.cameBack(first, now);
    assertThat(plan.contextOf(second)).isEqualTo(CausalContext.ofDots(now, Dot.parse("node-1:1")));
  }

  private static ReplicatedEvent<Note> execution(String dot, String... seen) {
    ReplicatedEvent<Note> event = Events.event(dot, 1, Note.on("a", dot), seen);
    return RandomHistory.with(event, event.fields().linearizable());
  }

  /** Returns which executions are void if they come back in this order, as those of node-9. */
  private static List<Boolean> voids(
      VersionVector valid, boolean isOfAnotherSet, List<ReplicatedEvent<Note>> tail) {
    ReplicaId self = ReplicaId.of("node-9");
    EventRecoveryPlan plan = new EventRecoveryPlan(valid);
    List<Boolean> voids = new ArrayList<>();
    for (ReplicatedEvent<Note> event : tail) {
      voids.add(plan.fieldsOf(event, self, isOfAnotherSet).isVoid());
      plan.cameBack(event, new Dot(self, voids.size()));
    }
    return voids;
  }

  @Test
  void onlyAnIntactHistoryOfAnotherSetKeepsItsLinearizableEvents() {
    VersionVector none = VersionVector.empty();
    var first = execution("node-1:1");
    var intact = List.of(first, execution("node-1:2", "node-1:1"));
    var afterAnother = List.of(first, execution("node-1:2", "node-1:1", "node-2:1"));

    assertThat(voids(none, true, intact)).containsExactly(false, false);
    assertThat(voids(none, false, intact)).containsExactly(true, true);
    assertThat(voids(none, true, afterAnother)).containsExactly(false, true);
    assertThat(voids(none.with(Events.R2, 1), true, afterAnother)).containsExactly(true, true);
  }
}
