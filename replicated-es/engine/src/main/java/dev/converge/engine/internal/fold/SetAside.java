package dev.converge.engine.internal.fold;

import dev.converge.engine.conflict.Decision;
import dev.converge.engine.conflict.Escalation;
import dev.converge.engine.conflict.Resolution;
import dev.converge.engine.event.EventFields.Ruling;
import dev.converge.engine.event.ReplicatedEvent;
import dev.converge.engine.fold.EntityModel;
import dev.converge.engine.fold.FoldException;
import java.util.List;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The rules for a command with an event that does not fit the state, because it follows one that
 * its author had not seen. All its events are escalated without effect, as one conflict whose sides
 * they are. A type has no event for resolving that conflict, so the resolution is a copy of the
 * command's events with a {@link Ruling}.
 */
public final class SetAside {
  private SetAside() {}

  /** Returns the failure of a test kit that did not expect an event to be set aside. */
  public static FoldException unexpected(FoldException misfit) {
    return misfit.withAdvice(
        "A node would set this event aside, because its author had missed an earlier one. Let the"
            + " handler accept it, or call expectSetAside() if that is intended. Test a"
            + " linearizable type with ClusterTestKit.");
  }

  /**
   * Throws a failure of the handler or the resolver, unless missed events explain it.
   *
   * @param isConcurrent whether the event follows one that its author had not seen
   */
  static void requireExplained(
      FoldException failure,
      EntityModel<?, ?> model,
      ReplicatedEvent<?> event,
      BooleanSupplier isConcurrent) {
    // Replicas apply commuting events in different orders, and would set different ones aside.
    // A linearizable event that takes effect has missed only losers, so it meets its author's
    // state.
    if (!failure.dependsOnState()
        || model.commutes()
        || event.fields().isLinearizable()
        || !isConcurrent.getAsBoolean()) {
      throw failure;
    }
  }

  /**
   * Returns the decision on each event of a command that is set aside. It names only the
   * exception's class, because a message can differ between nodes, and can hold data.
   */
  static <E> Decision<E> after(FoldException failure) {
    Throwable thrown = Objects.requireNonNull(failure.getCause());
    return Decision.escalateAndHold("not-applicable: " + thrown.getClass().getName());
  }

  /** Returns whether an event is a further copy, which shares the decision on the first one. */
  static boolean followsRuling(ReplicatedEvent<?> event) {
    return event.fields().eventsBefore() > 0 && event.fields().ruling() != null;
  }

  /** Returns what an event resolves by its ruling; null if it has none. */
  static @Nullable Resolution resolution(ReplicatedEvent<?> event) {
    Ruling ruling = event.fields().ruling();
    return ruling == null || followsRuling(event) ? null : Resolution.of(ruling.event(), List.of());
  }

  /** Takes the effect from a valid resolution that dismisses its event. */
  static <E> Decision<E> unlessDismissal(Decision<E> onResolution, ReplicatedEvent<E> event) {
    Ruling ruling = event.fields().ruling();
    return ruling == null || ruling.applies() || !(onResolution instanceof Decision.Apply)
        ? onResolution
        : Decision.discard(
            ("dismissed: the event " + ruling.event())
                + (event.fields().isCheckedAgainstTimers()
                    ? " keeps its outcome"
                    : " stays without effect"));
  }

  /**
   * Returns the decision on an event that meets no other. It has a ruling only if its type has been
   * changed to commute since, and then the original is applied.
   */
  static <E> Decision<E> withoutConflict(ReplicatedEvent<E> event) {
    Ruling ruling = event.fields().ruling();
    return ruling == null
        ? Decision.apply()
        : Escalation.judge(event, Resolution.of(ruling.event(), List.of()), null);
  }
}
