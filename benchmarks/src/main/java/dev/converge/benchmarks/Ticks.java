package dev.converge.benchmarks;

import dev.converge.engine.fold.EventContext;
import dev.converge.entity.internal.types.WireException;
import dev.converge.pekko.Effect;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.EventCodec;
import dev.converge.pekko.ReplicatedEntity;
import dev.converge.pekko.javadsl.CommandHandler;
import dev.converge.pekko.javadsl.EventHandler;
import dev.converge.pekko.javadsl.PersistenceId;
import dev.converge.pekko.javadsl.ReplicatedEventSourcedBehavior;
import dev.converge.pekko.javadsl.ReplicatedEventSourcing;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.pekko.serialization.SerializerWithStringManifest;

/**
 * The entity that is measured: it takes numbers, and its state is how many, and the last. A handler
 * that does not commute, with next to nothing to do; an event is 100 bytes on both sides.
 */
final class Ticks {
  private static final int BYTES = 100;

  private Ticks() {}

  /** An event, and the command that leads to it. */
  record Tick(long number) {}

  /** A state. */
  record Count(long events, long last) {
    static final Count NONE = new Count(0, -1);

    Count with(Tick tick) {
      return new Count(events + 1, tick.number());
    }
  }

  private static byte[] encode(Tick tick) {
    return ByteBuffer.allocate(BYTES).putLong(tick.number()).array();
  }

  private static Tick decode(byte[] bytes) {
    return new Tick(ByteBuffer.wrap(bytes).getLong());
  }

  /** Returns the Converge entity type for one replica. */
  static EntityType<Tick, Tick, Count> type(Arrivals arrivals, int replica) {
    return new EntityType<>("tick", new Codec(), id -> new Ours(arrivals, replica));
  }

  private static final class Ours extends ReplicatedEntity<Tick, Tick, Count> {
    private final Arrivals arrivals;
    private final int replica;

    Ours(Arrivals arrivals, int replica) {
      this.arrivals = arrivals;
      this.replica = replica;
    }

    @Override
    public Count emptyState() {
      return Count.NONE;
    }

    @Override
    public Effect<Tick> onCommand(Count state, Tick command) {
      return Effect.persist(command);
    }

    @Override
    public Count onEvent(Count state, Tick event, EventContext context) {
      arrivals.at(replica, event.number());
      return state.with(event);
    }
  }

  /** The command of the actor API; without a tick, it only reads. */
  record Ask(Optional<Tick> tick, CompletableFuture<Long> done) {}

  /** Returns the same entity for the actor API. */
  static EntityType<Ask, Tick, Count> actorType(Arrivals arrivals, int replica) {
    EntityType<Ask, Tick, Count> type =
        ReplicatedEventSourcing.actorType(
            "tick-actor", replication -> new Actor(replication.persistenceId(), arrivals, replica));
    return new EntityType<>(type.name(), new Codec(), type.factory());
  }

  private static final class Actor extends ReplicatedEventSourcedBehavior<Ask, Tick, Count> {
    private final Arrivals arrivals;
    private final int replica;

    Actor(PersistenceId id, Arrivals arrivals, int replica) {
      super(id);
      this.arrivals = arrivals;
      this.replica = replica;
    }

    @Override
    public Count emptyState() {
      return Count.NONE;
    }

    @Override
    protected CommandHandler<Ask, Tick, Count> commandHandler() {
      return newCommandHandlerBuilder()
          .forAnyState()
          .onAnyCommand(ask ->
              ask.tick()
                  .map(Effect()::persist)
                  .orElseGet(Effect()::none)
                  .thenRun(after -> ask.done().complete(after.events())));
    }

    @Override
    protected EventHandler<Count, Tick> eventHandler() {
      return newEventHandlerBuilder()
          .forAnyState()
          .onAnyEvent((state, tick) -> {
            arrivals.at(replica, tick.number());
            return state.with(tick);
          });
    }
  }

  private static final class Codec implements EventCodec<Tick> {
    @Override
    public byte[] encode(Tick event) {
      return Ticks.encode(event);
    }

    @Override
    public Tick decode(byte[] bytes) {
      if (bytes.length != BYTES) {
        throw new WireException("not a tick", null);
      }
      return Ticks.decode(bytes);
    }
  }

  /** The serializer for Pekko's side. */
  public static final class Serializer extends SerializerWithStringManifest {
    @Override
    public int identifier() {
      return 77_001;
    }

    @Override
    public String manifest(Object o) {
      return "t";
    }

    @Override
    public byte[] toBinary(Object o) {
      return encode((Tick) o);
    }

    @Override
    public Object fromBinary(byte[] bytes, String manifest) {
      return decode(bytes);
    }
  }
}
