package dev.converge.examples.manual;

import dev.converge.engine.fold.EventContext;
import dev.converge.pekko.Effect;
import dev.converge.pekko.ReplicatedEntity;
import java.util.Map;
import java.util.TreeMap;

class Hall extends ReplicatedEntity<Hall.Event, Hall.Event, Hall.State> {
  sealed interface Event {}

  record Booked(String seat, String holder) implements Event {}

  record Released(String seat, String holder) implements Event {}

  record State(Map<String, String> holders) {}

  @Override
  public State emptyState() {
    return new State(Map.of());
  }

  @Override
  public Effect<Event> onCommand(State state, Event command) {
    return command instanceof Booked booked && state.holders().containsKey(booked.seat())
        ? Effect.refuse("seat " + booked.seat() + " is taken")
        : Effect.persist(command);
  }

  @Override
  public State onEvent(State state, Event event, EventContext context) {
    Map<String, String> holders = new TreeMap<>(state.holders());
    if (event instanceof Booked booked) {
      holders.putIfAbsent(booked.seat(), booked.holder());
    } else if (event instanceof Released released) {
      holders.remove(released.seat(), released.holder());
    }
    return new State(holders);
  }
}
