package dev.converge.node.region;

import dev.converge.engine.fold.EventContext;
import dev.converge.pekko.Effect;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.ReactionContext;
import dev.converge.pekko.ReplicatedEntity;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** An entity type whose commands and states have no declared codec. */
final class Tallies {
  sealed interface Command {}

  /** Adds an amount; once that is final, {@code copyTo} gets the same, unless it is empty. */
  record Add(int amount, String copyTo) implements Command {}

  record Refuse(String reason) implements Command {}

  record Crash() implements Command {}

  record State(long sum) {}

  /** Makes the reaction fail. */
  static final String BROKEN = "broken";

  static final EntityType<Command, Add, State> TYPE =
      EntityType.<Command, Add, State>of("tally", Tally::new)
          .onFinal("copy", Add.class, Tallies::copy);

  private Tallies() {}

  static Add add(int amount) {
    return new Add(amount, "");
  }

  private static CompletionStage<?> copy(Add event, ReactionContext<State> at) {
    if (event.copyTo().equals(BROKEN)) {
      throw new IllegalStateException("no copy");
    }
    return event.copyTo().isEmpty()
        ? CompletableFuture.allOf()
        : at.run(TYPE, event.copyTo(), add(event.amount()));
  }

  private static final class Tally extends ReplicatedEntity<Command, Add, State> {
    @Override
    public State emptyState() {
      return new State(0);
    }

    @Override
    public Effect<Add> onCommand(State state, Command command) {
      if (command instanceof Crash) {
        throw new IllegalStateException("crashed on purpose");
      }
      return command instanceof Add add
          ? Effect.persist(add)
          : Effect.refuse(((Refuse) command).reason());
    }

    @Override
    public State onEvent(State state, Add event, EventContext context) {
      return new State(state.sum() + event.amount());
    }
  }
}
