package dev.converge.node.linearizable;

import dev.converge.engine.fold.EventContext;
import dev.converge.pekko.Effect;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.ReplicatedEntity;

/** A number that each command overwrites. */
public final class Register extends ReplicatedEntity<Register.Put, Register.Put, Integer> {
  static final EntityType<Put, Put, Integer> TYPE = EntityType.of("register", Register::new);

  public record Put(int value) {}

  @Override
  public Integer emptyState() {
    return 0;
  }

  @Override
  public Effect<Put> onCommand(Integer state, Put put) {
    return Effect.persist(put);
  }

  @Override
  public Integer onEvent(Integer state, Put put, EventContext context) {
    return put.value();
  }
}
