package dev.converge.node.types;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.engine.fold.EventContext;
import dev.converge.node.lifecycle.ClockedCluster;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.ReplicatedEntity;
import dev.converge.pekko.javadsl.CommandHandler;
import dev.converge.pekko.javadsl.EventHandler;
import dev.converge.pekko.javadsl.EventSourcedBehavior;
import dev.converge.pekko.javadsl.PersistenceId;
import dev.converge.pekko.javadsl.ReplicatedEventSourcing;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.StringJoiner;

/** Wallets that begin with 100 in {@code current}, and throw if that would become negative. */
public final class Wallets {
  private Wallets() {}

  /** Moves an amount to the savings with one debit among some credits; a negative one, back. */
  public record Save(int amount, int credits, int debitAt) {
    public static Save of(int amount) {
      return new Save(amount, 1, 0);
    }

    List<Event> events() {
      List<Event> events =
          new ArrayList<>(Collections.nCopies(credits, new Saved(amount / credits)));
      events.add(debitAt, new Debited(amount));
      return events;
    }
  }

  /** Returns a {@link Save} in the format of the HTTP API. */
  public static JsonNode save(int amount, int credits, int debitAt) {
    return ClockedCluster.json(
        "{'command':'save','amount':%s,'credits':%s,'debitAt':%s}", amount, credits, debitAt);
  }

  public sealed interface Event {}

  public record Debited(int amount) implements Event {}

  public record Saved(int amount) implements Event {}

  public record Balances(int current, int savings) {
    public Balances after(Event event) {
      if (event instanceof Saved saved) {
        return new Balances(current, savings + saved.amount());
      }
      int left = current - ((Debited) event).amount();
      if (left < 0) {
        throw new IllegalStateException("overdrawn");
      }
      return new Balances(left, savings);
    }
  }

  static final class Plain extends ReplicatedEntity<Save, Event, Balances> {
    @Override
    public Balances emptyState() {
      return new Balances(100, 0);
    }

    @Override
    public dev.converge.pekko.Effect<Event> onCommand(Balances state, Save save) {
      return dev.converge.pekko.Effect.persist(save.events());
    }

    @Override
    public Balances onEvent(Balances state, Event event, EventContext context) {
      return state.after(event);
    }
  }

  /** A state that its handler modifies. */
  public static final class Mutable {
    public int current = 100;
    public int savings;

    @Override
    public String toString() {
      return new Balances(current, savings).toString();
    }
  }

  static final class Actor extends EventSourcedBehavior<Save, Event, Mutable> {
    Actor(PersistenceId id) {
      super(id);
    }

    @Override
    public Mutable emptyState() {
      return new Mutable();
    }

    @Override
    protected CommandHandler<Save, Event, Mutable> commandHandler() {
      return (state, save) -> Effect().persist(save.events());
    }

    @Override
    protected EventHandler<Mutable, Event> eventHandler() {
      return (state, event, context) -> {
        Balances after = new Balances(state.current, state.savings).after(event);
        state.current = after.current();
        state.savings = after.savings();
        return state;
      };
    }
  }

  /** A state that cannot be copied. */
  public static final class Ledger {
    private final StringJoiner lines = new StringJoiner(",");
    private Balances balances = new Balances(100, 0);

    @Override
    public String toString() {
      return balances.toString();
    }
  }

  static final class Opaque extends ReplicatedEntity<Save, Event, Ledger> {
    @Override
    public Ledger emptyState() {
      return new Ledger();
    }

    @Override
    public dev.converge.pekko.Effect<Event> onCommand(Ledger state, Save save) {
      return dev.converge.pekko.Effect.persist(save.events());
    }

    @Override
    public Ledger onEvent(Ledger state, Event event, EventContext context) {
      state.lines.add(event.toString());
      state.balances = state.balances.after(event);
      return state;
    }
  }

  public static final EntityType<Save, Event, Balances> PLAIN =
      EntityType.of("wallet", Plain::new).withStates().withDeleteEventsOnSnapshot();
  public static final EntityType<Save, Event, Mutable> ACTOR =
      ReplicatedEventSourcing.<Save, Event, Mutable>actorType(
              "actor", it -> new Actor(it.persistenceId()))
          .concurrentWriters()
          .withStates()
          .withDeleteEventsOnSnapshot();
  public static final EntityType<Save, Event, Ledger> OPAQUE = EntityType.of("ledger", Opaque::new);
}
