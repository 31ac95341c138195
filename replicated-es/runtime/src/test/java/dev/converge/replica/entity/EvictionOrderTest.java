package dev.converge.replica.entity;

import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.crdt.clock.CausalContext;
import dev.converge.crdt.clock.Dot;
import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.entity.internal.types.EventRecord;
import dev.converge.replica.entity.command.WaitingLimit;
import dev.converge.replica.wire.LoggedEvent;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class EvictionOrderTest {
  private static final ReplicaId SELF = ReplicaId.of("self");
  private static final ReplicaId PEER = ReplicaId.of("peer");

  private final EvictionOrder order = new EvictionOrder(new int[1_024]);

  private EntityHandle add(String id, ReplicaId origin, int events) {
    EntityHandle entity =
        new EntityHandle("note/" + id, new ActorState(new AtomicLong()), WaitingLimit.DEFAULT);
    order.add(entity);
    for (int i = 1; i <= events; i++) {
      EventRecord event =
          new EventRecord(
              new Dot(origin, i),
              HybridTimestamp.ZERO,
              CausalContext.empty(),
              1,
              null,
              new byte[32],
              new byte[0]);
      entity.committed(new LoggedEvent(event, i), SELF);
    }
    entity.inbox.rows.clear();
    return entity;
  }

  @Test
  void an_entity_that_another_node_keeps_writing_survives_a_scan() {
    add("busy", PEER, EvictionOrder.USES_TO_KEEP);
    EntityHandle rarelyWritten = add("rare", PEER, 1);
    // One request can have many events.
    EntityHandle writtenHere = add("own", SELF, EvictionOrder.USES_TO_KEEP);
    for (int i = 0; i < EvictionOrder.PROBATION; i++) {
      add("scanned-" + i, PEER, 0);
    }

    assertThat(order.surplus()).isSameAs(rarelyWritten);
    assertThat(order.surplus()).isSameAs(writtenHere);
    assertThat(order.surplus()).isNull();
  }
}
