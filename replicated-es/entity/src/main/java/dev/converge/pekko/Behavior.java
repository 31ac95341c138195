package dev.converge.pekko;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The reactions and the internal commands of an entity type. */
record Behavior<E, S>(
    List<NamedReaction<E, S>> reactions,
    List<Class<?>> internal,
    @Nullable EventCodec<?> commands) {
  static <E, S> Behavior<E, S> none() {
    return new Behavior<E, S>(List.of(), List.of(), null);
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
    return new Behavior<>(List.copyOf(more), internal, commands);
  }

  Behavior<E, S> withInternal(Class<?> command) {
    List<Class<?>> more = new ArrayList<>(internal);
    more.add(command);
    return new Behavior<>(reactions, List.copyOf(more), commands);
  }

  Behavior<E, S> withCommands(EventCodec<?> codec) {
    return new Behavior<>(reactions, internal, codec);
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
