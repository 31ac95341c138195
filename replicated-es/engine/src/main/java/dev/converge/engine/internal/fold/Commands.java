package dev.converge.engine.internal.fold;

import dev.converge.crdt.clock.Dot;
import dev.converge.engine.conflict.Decision;
import dev.converge.engine.event.EventFields;
import dev.converge.engine.event.ReplicatedEvent;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;

/**
 * The fold's rule for the {@linkplain EventFields#inCommand events of one command}. They have one
 * time and consecutive dots, so they are adjacent in the total order, and the fold takes them in
 * one step. An event without the mark is a command by itself.
 */
final class Commands {
  private Commands() {}

  /** Returns whether an event is the next one of another event's command. */
  static boolean continues(ReplicatedEvent<?> previous, ReplicatedEvent<?> event) {
    return event.continues(previous)
        && previous.fields().eventsAfter() > 0
        && previous.dot().sequence() + 1 == event.dot().sequence();
  }

  /** Returns the position after the last present event of the command that has {@code position}. */
  static int end(IntFunction<ReplicatedEvent<?>> sorted, int position, int size) {
    int end = position + 1;
    while (end < size && continues(sorted.apply(end - 1), sorted.apply(end))) {
      end++;
    }
    return end;
  }

  /** Returns whether a run of events, each of which continues the last, is an entire command. */
  static boolean isComplete(ReplicatedEvent<?> first, ReplicatedEvent<?> last) {
    return first.fields().eventsBefore() == 0
        && first.fields().eventsAfter() == last.dot().sequence() - first.dot().sequence();
  }

  /** Returns the dots of the events that follow one in its command. */
  static List<Dot> rest(ReplicatedEvent<?> event) {
    List<Dot> dots = new ArrayList<>();
    for (int i = 1, after = event.fields().eventsAfter(); i <= after; i++) {
      dots.add(new Dot(event.replica(), event.dot().sequence() + i));
    }
    return dots;
  }

  /** Returns the decision on the events of a command of which some are missing. */
  static <E> Decision<E> incomplete() {
    return Decision.discard("incomplete: other events of its command have not arrived");
  }
}
