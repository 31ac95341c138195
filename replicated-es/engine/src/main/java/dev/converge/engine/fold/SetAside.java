package dev.converge.engine.fold;

import dev.converge.engine.conflict.Decision;
import dev.converge.engine.conflict.Escalation;
import dev.converge.engine.conflict.Resolution;
import dev.converge.engine.event.EventFields.Ruling;
import dev.converge.engine.event.ReplicatedEvent;
import java.util.List;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The rules for an event that does not fit the state, because it follows one that its author had
 * not seen. Such an event is escalated without effect, as a conflict whose only side it is. A type
 * has no event for resolving that conflict, so the resolution is a copy of the event with a {@link
 * Ruling}. For Converge's own modules; not part of the API.
 */
public final class SetAside {
  private static final String REASON = "not-applicable: ";
  private static final String DISMISSAL = "dismissed: ";

  private SetAside() {}

  /** Returns whether a decision sets its event aside. */
  public static boolean is(Decision<?> decision) {
    return decision instanceof Decision.Escalate<?> it && isReason(it.reason(), it.applied());
  }

  /** Returns whether a conflict is about an event that was set aside. */
  public static boolean is(Escalation conflict) {
    return isReason(conflict.reason(), conflict.applied());
  }

  /** Returns the failure of a test kit that did not expect an event to be set aside. */
  public static FoldException unexpected(FoldException misfit) {
    return misfit.withAdvice(
        "A node would set this event aside, because its author had missed an earlier one. Let the"
            + " handler accept it, or call expectSetAside() if that is intended. Test a"
            + " linearizable type with ClusterTestKit.");
  }

  private static boolean isReason(String reason, boolean applied) {
    return !applied && reason.startsWith(REASON);
  }

  /**
   * Returns the decision on an event for which the handler or the resolver has failed. It names
   * only the exception's class, because a message can differ between nodes, and can hold data.
   *
   * @param isConcurrent whether the event follows one that its author had not seen
   * @throws FoldException if missed events do not explain the failure
   */
  static <E> Decision<E> after(
      FoldException failure,
      EntityModel<?, E> model,
      ReplicatedEvent<E> event,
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
    Throwable thrown = Objects.requireNonNull(failure.getCause());
    return Decision.escalateAndHold(REASON + thrown.getClass().getName());
  }

  /** Returns what an event resolves by its ruling; null if it has none. */
  static @Nullable Resolution resolution(ReplicatedEvent<?> event) {
    Ruling ruling = event.fields().ruling();
    return ruling == null ? null : Resolution.of(ruling.event(), List.of());
  }

  /** Takes the effect from a valid resolution that dismisses its event. */
  static <E> Decision<E> unlessDismissal(Decision<E> onResolution, ReplicatedEvent<E> event) {
    Ruling ruling = event.fields().ruling();
    return ruling == null || ruling.applies() || !(onResolution instanceof Decision.Apply)
        ? onResolution
        : Decision.discard(DISMISSAL + "the event " + ruling.event() + " stays without effect");
  }

  /** Returns whether a resolution with this decision settles its conflict. */
  static boolean settles(Decision<?> decision) {
    return decision instanceof Decision.Apply
        || (decision instanceof Decision.Discard<?> it && it.reason().startsWith(DISMISSAL));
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
