package dev.converge.languages;

import com.fasterxml.jackson.databind.Module;
import dev.converge.engine.fold.EventContext;
import dev.converge.pekko.Effect;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.ReplicatedEntity;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.Supplier;

/**
 * A class, as a state and as an event.
 *
 * @param add returns the value after a number, and may modify its argument
 * @param show returns all that a program can tell about a value
 * @param modules what an application gives both Converge and Pekko for it
 */
public record Sample<T>(
    Class<T> type,
    Supplier<T> empty,
    BiFunction<T, Integer, T> add,
    Function<T, String> show,
    List<Module> modules) {

  public Sample(
      Class<T> type, Supplier<T> empty, BiFunction<T, Integer, T> add, Function<T, String> show) {
    this(type, empty, add, show, List.of());
  }

  Sample<T> with(Module... given) {
    return new Sample<>(type, empty, add, show, List.of(given));
  }

  String name() {
    return type.getName().replaceAll(".*languages\\.|\\w+\\$", "");
  }

  /** Returns the event for a number. */
  T value(int number) {
    return add.apply(add.apply(empty.get(), number), number + 1);
  }

  /** Also shows how a value reacts to further numbers, and may modify it. */
  String behaviour(T value) {
    StringBuilder all = new StringBuilder(show.apply(value));
    T next = value;
    for (int number = 900; number < 912; number++) {
      next = add.apply(next, number);
      all.append(show.apply(next));
    }
    return all.toString();
  }

  EntityType<List<Integer>, Integer, T> asState() {
    return EntityType.of(name() + "-state", Integer.class, id -> entity(empty, it -> it, add))
        .withStates(type);
  }

  EntityType<List<Integer>, T, Integer> asEvent() {
    return EntityType.of(name() + "-event", type, id -> entity(() -> 0, this::value, this::hash))
        .withStates(Integer.class);
  }

  int hash(int before, T event) {
    return 31 * before + show.apply(event).hashCode();
  }

  private static <E, S> ReplicatedEntity<List<Integer>, E, S> entity(
      Supplier<S> empty, IntFunction<E> events, BiFunction<S, E, S> handler) {
    return new ReplicatedEntity<>() {
      @Override
      public S emptyState() {
        return empty.get();
      }

      @Override
      public Effect<E> onCommand(S state, List<Integer> numbers) {
        return Effect.persist(numbers.stream().map(events::apply).toList());
      }

      @Override
      public S onEvent(S state, E event, EventContext context) {
        return handler.apply(state, event);
      }
    };
  }
}
