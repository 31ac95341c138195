package dev.converge.entity.internal.builtin;

import static dev.converge.crdt.internal.Backports.listOf;

import dev.converge.crdt.clock.Dot;
import dev.converge.engine.conflict.Resolution;
import dev.converge.engine.fold.EventContext;
import dev.converge.engine.fold.Judged;
import dev.converge.pekko.OpenConflict;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/** A person's decision, as events carry it: dots as texts. */
public final class Decisions {
  private Decisions() {}

  /** Returns the name of a conflict. */
  public static String conflict(OpenConflict<?> conflict) {
    return conflict.escalation().id().toString();
  }

  /** Returns the sides that whoever is shown this conflict sees. */
  public static List<String> sides(OpenConflict<?> conflict) {
    return listOf(conflict.escalation().sides().stream().map(Dot::toString));
  }

  /** Builds the resolution from an event's conflict name and sides. */
  public static Resolution resolution(String conflict, List<String> sides) {
    return Resolution.of(Dot.parse(conflict), listOf(sides.stream().map(Dot::parse)));
  }

  /** Returns the sides that an event names, by the names of those that count. */
  static Set<Dot> counted(List<String> sides, EventContext context) {
    return sides.stream().map(Dot::parse).map(context::counted).collect(Collectors.toSet());
  }

  /** Returns the event of a side. */
  public static <E> E event(OpenConflict<E> conflict, Dot side) {
    for (Judged<E> one : conflict.sides()) {
      if (one.dot().equals(side)) {
        return one.event().payload();
      }
    }
    throw new IllegalArgumentException(side + " is not a side of the conflict");
  }
}
