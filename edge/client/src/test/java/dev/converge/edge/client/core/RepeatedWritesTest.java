package dev.converge.edge.client.core;

import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.edge.protocol.internal.EntityState;
import dev.converge.pekko.SessionToken;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** A write whose response was lost may have an event at two gateways. */
class RepeatedWritesTest extends DrivenDevice {
  private static final ReplicaId FIRST = ReplicaId.of("node-2");
  private static final ReplicaId SECOND = ReplicaId.of("node-1");

  private static EntityState stateAt(Map<ReplicaId, Long> positions) {
    String seen = SessionToken.of(VersionVector.of(positions)).text();
    return EntityState.shown("note", "z", seen, 5, COMMAND);
  }

  private boolean hasState() {
    return store.load().entities().get(note("z")).time() != 0;
  }

  @Test
  void a_listed_state_that_may_have_only_the_other_copy_is_fetched_again() {
    write("z", Priority.NORMAL, 0);
    connect();
    assertThat(batch()).hasSize(1);
    state = start("r2");
    connect();
    applyAfter(1);

    states(stateAt(Map.of(FIRST, 1L)));
    assertThat(hasState()).as("it would show the write twice").isFalse();

    applyAfter(1);
    states(stateAt(Map.of(FIRST, 1L, SECOND, 1L)));
    assertThat(hasState()).isTrue();
    assertThat(state.queue().open()).noneMatch(Queued::isOnTop);
  }

  @Test
  void a_write_that_was_sent_once_stays_on_top_of_an_earlier_state() {
    write("z", Priority.NORMAL, 0);
    connect();
    applyAfter(1);

    states(stateAt(Map.of(FIRST, 1L)));

    assertThat(hasState()).isTrue();
    assertThat(state.queue().open()).singleElement().matches(Queued::isOnTop);
  }
}
