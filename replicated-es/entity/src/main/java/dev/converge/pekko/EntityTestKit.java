package dev.converge.pekko;

import dev.converge.crdt.internal.Backports;
import dev.converge.engine.testkit.ReplicatedEntityTestKit;
import dev.converge.engine.testkit.internal.CommandOutcome;
import dev.converge.entity.internal.ExampleEntity;
import dev.converge.entity.internal.KitChecks;
import dev.converge.entity.internal.StoredStates;
import dev.converge.entity.internal.types.NamedRequest;
import dev.converge.entity.internal.value.Copies;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.UnaryOperator;

/**
 * Creates a {@link ReplicatedEntityTestKit} directly from a {@link ReplicatedEntity} or its type.
 *
 * <pre>{@code
 * var kit = EntityTestKit.of(EntityType.of("room", Room::new).withStates(), "a", "b");
 * kit.at("a").run(new Booked("10:00", "ada", 2));
 * kit.deliverAll().assertConverged();
 * }</pre>
 */
public final class EntityTestKit {
  private record Author<S>(S state, String requestName) implements CommandAuthor<S>, NamedRequest {}

  private EntityTestKit() {}

  /**
   * Creates a test kit with the named replicas and no events. Each command is treated as having
   * seen all events of its replica.
   */
  public static <C, E, S> ReplicatedEntityTestKit<S, E, C> of(
      ReplicatedEntity<C, E, S> entity, String... replicas) {
    return create(entity, new KitChecks(), event -> event, replicas);
  }

  /**
   * Works like {@link #of(ReplicatedEntity, String...)} for the entity {@code example} of a type,
   * with the type's {@linkplain EntityType#timer timers} and revision. Events and states also pass
   * through the type's codecs, so a command fails if a node would refuse its event or could not
   * store its state.
   *
   * @throws IllegalArgumentException for a linearizable type on several replicas
   */
  public static <C, E, S> ReplicatedEntityTestKit<S, E, C> of(
      EntityType<C, E, S> type, String... replicas) {
    if (type.isLinearizable() && replicas.length > 1) {
      throw new IllegalArgumentException(
          ("entity type '" + type.name() + "' is linearizable, but the replicas of EntityTestKit")
              + " accept concurrent commands; test it with ClusterTestKit, or on one replica");
    }
    ReplicatedEntity<C, E, S> entity = ExampleEntity.of(type.factory());
    StateCodec<S> states = type.states();
    KitChecks checks = new KitChecks(type);
    ReplicatedEntityTestKit<S, E, C> kit =
        create(entity, checks, event -> checks.readBack(type, event), replicas);
    if (states != null) {
      kit.checkStates(state -> StoredStates.current(states).encode(state));
    }
    kit.all().forEach(replica -> replica.revision(type.revision()));
    type.options()
        .timers()
        .forEach(timer -> kit.timerPerItem(timer.name(), timer.due(), timer.command()));
    return kit;
  }

  private static <C, E, S> ReplicatedEntityTestKit<S, E, C> create(
      ReplicatedEntity<C, E, S> entity,
      KitChecks checks,
      UnaryOperator<E> stored,
      String... replicas) {
    AtomicLong requests = new AtomicLong();
    return ReplicatedEntityTestKit.create(
        checks.model(entity.model()),
        (state, command) -> {
          S own = Copies.of(state);
          Author<S> author = new Author<>(own, Long.toString(requests.incrementAndGet()));
          return outcome(entity.onCommand(own, command, author), stored);
        },
        replicas);
  }

  private static <E> CommandOutcome<E> outcome(Effect<E> effect, UnaryOperator<E> stored) {
    if (effect instanceof Effect.Persist<E> persist) {
      return CommandOutcome.persist(Backports.listOf(persist.events().stream().map(stored)));
    }
    return effect instanceof Effect.Refuse<E> refusal
        ? CommandOutcome.refuse(refusal.code(), refusal.reason())
        : CommandOutcome.none();
  }
}
