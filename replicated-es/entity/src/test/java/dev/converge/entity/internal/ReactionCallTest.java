package dev.converge.entity.internal;

import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.engine.fold.EventContext;
import dev.converge.pekko.CommandRefusedException;
import dev.converge.pekko.Effect;
import dev.converge.pekko.EntityDamagedException;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.ReplicatedEntity;
import org.junit.jupiter.api.Test;

/** Which failures of its commands a reaction cannot ignore. */
class ReactionCallTest {
  record Tick(int times) {}

  private static final class Ticks extends ReplicatedEntity<Tick, Tick, Integer> {
    @Override
    public Integer emptyState() {
      return 0;
    }

    @Override
    public Effect<Tick> onCommand(Integer count, Tick tick) {
      return Effect.persist(tick);
    }

    @Override
    public Integer onEvent(Integer count, Tick tick, EventContext context) {
      return count + tick.times();
    }
  }

  private static final EntityType<Tick, Tick, Integer> TICKS = EntityType.of("ticks", Ticks::new);

  private static boolean isRetriedAfter(RuntimeException failure) {
    ReactionCall<Integer> at =
        new ReactionCall<>(TICKS.key("o1"), 0, "key", new FailingCommands(failure));
    at.run(TICKS, "a", new Tick(1));
    return at.commandsDone().toCompletableFuture().isCompletedExceptionally();
  }

  @Test
  void aCommandForADamagedTargetIsSentAgainButARejectedOneIsNot() {
    assertThat(isRetriedAfter(new EntityDamagedException("a row is corrupt"))).isTrue();
    assertThat(isRetriedAfter(new CommandRefusedException("sold out"))).isFalse();
  }
}
