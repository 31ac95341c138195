package dev.converge.entity.internal;

import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.engine.event.OriginId;
import dev.converge.engine.fold.EventContext;
import dev.converge.entity.internal.NamedReaction.ReactionCall;
import dev.converge.pekko.CommandRefusedException;
import dev.converge.pekko.Effect;
import dev.converge.pekko.EntityDamagedException;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.ReplicatedEntity;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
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
    NamedReaction.Commands failing =
        new NamedReaction.Commands() {
          @Override
          public <C, T> CompletionStage<T> run(
              EntityType<C, ?, T> type, String id, C command, OriginId request) {
            return CompletableFuture.failedFuture(failure);
          }
        };
    ReactionCall<Integer> at = new ReactionCall<>("o1", 0, "key", failing);
    at.run(TICKS, "a", new Tick(1));
    return at.commandsDone().toCompletableFuture().isCompletedExceptionally();
  }

  @Test
  void aCommandForADamagedTargetIsSentAgainButARejectedOneIsNot() {
    assertThat(isRetriedAfter(new EntityDamagedException("a row is corrupt"))).isTrue();
    assertThat(isRetriedAfter(new CommandRefusedException("sold out"))).isFalse();
  }
}
