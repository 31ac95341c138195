package dev.converge.pekko;

import dev.converge.engine.testkit.CommandOutcome;
import dev.converge.engine.testkit.ReplicatedEntityTestKit;

/**
 * Creates a {@link ReplicatedEntityTestKit} directly from a {@link ReplicatedEntity} or its type.
 *
 * <pre>{@code
 * var kit = EntityTestKit.of(new Room(), "a", "b");
 * kit.at("a").run(new Booked("10:00", "ada", 2));
 * kit.deliverAll().assertConverged();
 * }</pre>
 */
public final class EntityTestKit {
  private EntityTestKit() {}

  /**
   * Creates a test kit with the named replicas and no events. Each command is treated as having
   * seen all events of its replica.
   */
  public static <C, E, S> ReplicatedEntityTestKit<S, E, C> of(
      ReplicatedEntity<C, E, S> entity, String... replicas) {
    return ReplicatedEntityTestKit.create(
        entity.model(),
        (state, command) -> outcome(entity.onCommand(state, command, () -> state)),
        replicas);
  }

  /**
   * Works like {@link #of(ReplicatedEntity, String...)} for the entity {@code example} of a type,
   * with the type's {@linkplain EntityType#timer timers} and revision.
   */
  public static <C, E, S> ReplicatedEntityTestKit<S, E, C> of(
      EntityType<C, E, S> type, String... replicas) {
    ReplicatedEntityTestKit<S, E, C> kit = of(type.factory().apply("example"), replicas);
    kit.all().forEach(replica -> replica.revision(type.revision()));
    type.timers().forEach(timer -> kit.timerPerItem(timer.name(), timer.due(), timer.command()));
    return kit;
  }

  private static <E> CommandOutcome<E> outcome(Effect<E> effect) {
    if (effect instanceof Effect.Persist<E> persist) {
      return CommandOutcome.persist(persist.events());
    }
    return effect instanceof Effect.Refuse<E> refusal
        ? CommandOutcome.refuse(refusal.reason())
        : CommandOutcome.none();
  }
}
