package dev.converge.engine.internal.fold;

import dev.converge.crdt.clock.Dot;
import dev.converge.engine.conflict.Decision;
import dev.converge.engine.event.EventFields;
import dev.converge.engine.event.ReplicatedEvent;
import java.util.Collections;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The fold's rule for {@linkplain EventFields#isLinearizable linearizable} events: one that has a
 * conflicting event has <em>lost</em>. It is discarded, conflicts with no later event, and does not
 * count for its request. The rule follows the event's mark and not the entity's code, so setting or
 * removing the option changes no earlier decision.
 */
final class Executions {
  /** The conflict key that all linearizable events share. */
  private static final String KEY = "~linearizable";

  private static final SortedSet<String> KEY_ALONE =
      Collections.unmodifiableSortedSet(new TreeSet<>(Collections.singleton(KEY)));

  private Executions() {}

  /** Returns all conflict keys of an event, given those that its resolver names. */
  static SortedSet<String> keys(ReplicatedEvent<?> event, SortedSet<String> named) {
    if (!event.fields().isLinearizable()) {
      return named;
    }
    if (named.isEmpty()) {
      return KEY_ALONE;
    }
    SortedSet<String> all = new TreeSet<>(named);
    all.add(KEY);
    return Collections.unmodifiableSortedSet(all);
  }

  /**
   * Returns the decision on a linearizable event if it has lost; otherwise null.
   *
   * @param missed its earliest conflicting event, or null
   */
  static <E> @Nullable Decision<E> lost(ReplicatedEvent<E> event, @Nullable Dot missed) {
    if (event.fields().isVoid()) {
      return Decision.discard("linearizable: recovered after the entity had changed");
    }
    return missed == null ? null : Decision.discard("linearizable: " + missed + " came first");
  }

  /** Returns whether later events can conflict with an event that is no duplicate. */
  static boolean counts(ReplicatedEvent<?> event, @Nullable Decision<?> on, boolean seesDiscarded) {
    return !(on instanceof Decision.Discard) || (seesDiscarded && !event.fields().isLinearizable());
  }
}
