package dev.converge.pekko;

import java.util.ArrayList;
import java.util.List;

/** The reactions and the internal commands of an entity type. */
record Behavior<E, S>(List<NamedReaction<E, S>> reactions, List<Class<?>> internal) {
  static <E, S> Behavior<E, S> none() {
    return new Behavior<E, S>(List.of(), List.of());
  }

  Behavior<E, S> withReaction(String type, NamedReaction<E, S> reaction) {
    if (reactions.stream().anyMatch(one -> one.name().equals(reaction.name()))) {
      throw new IllegalArgumentException(
          "entity type '"
              + type
              + "' has two reactions named '"
              + reaction.name()
              + "'; rename one of them");
    }
    List<NamedReaction<E, S>> more = new ArrayList<>(reactions);
    more.add(reaction);
    return new Behavior<>(List.copyOf(more), internal);
  }

  Behavior<E, S> withInternal(Class<?> command) {
    List<Class<?>> more = new ArrayList<>(internal);
    more.add(command);
    return new Behavior<>(reactions, List.copyOf(more));
  }

  boolean isInternal(Class<?> command) {
    for (Class<?> one : internal) {
      if (one.isAssignableFrom(command)) {
        return true;
      }
    }
    return false;
  }
}
