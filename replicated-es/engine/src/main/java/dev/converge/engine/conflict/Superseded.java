package dev.converge.engine.conflict;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/** The outcome of a recovered event that a newer write has replaced. */
final class Superseded {
  private Superseded() {}

  static <E> Decision<E> discard(String key, Rival<E> newer) {
    return Decision.discard(reason(key, newer));
  }

  /** Decides an event of which newer writes have replaced some fields; null if they have not. */
  static <E> @Nullable Decision<E> fields(
      Conflict<?, E> conflict, Set<String> fields, @Nullable BiFunction<E, Set<String>, E> only) {
    if (!conflict.event().isRecovered()) {
      return null;
    }
    Set<String> left = new TreeSet<>();
    List<String> lost = new ArrayList<>();
    for (String field : new TreeSet<>(fields)) {
      Optional<Rival<E>> newer = conflict.among(Set.of(field)).newerThan(conflict.event());
      if (newer.isPresent()) {
        lost.add(reason("field " + field, newer.get()));
      } else {
        left.add(field);
      }
    }
    if (lost.isEmpty()) {
      return null;
    }
    String why = String.join("; ", lost);
    if (left.isEmpty()) {
      return Decision.discard(why);
    }
    return only == null
        ? Decision.escalateAndHold(why)
        : Decision.replace(only.apply(conflict.event().payload(), left), why);
  }

  static String reason(String key, Rival<?> newer) {
    return key + ": superseded by the newer write " + newer.dot();
  }
}
