package dev.converge.engine.internal.fold;

import dev.converge.engine.conflict.Decision;
import dev.converge.engine.conflict.Escalation;
import dev.converge.engine.event.EventFields;
import dev.converge.engine.event.OriginId;
import dev.converge.engine.event.ReplicatedEvent;
import dev.converge.engine.fold.EntityModel;
import java.util.Comparator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The rule for a recovered command that was first written before a timer's firing, but is ordered
 * after it. It is a conflict, whose sides are its events, until a {@link EventFields.Ruling}
 * dismisses that. No decision changes, so a node that lacks this rule has the same state.
 */
final class MissedFirings {
  private static final Comparator<CountedRequest> ORDER =
      Comparator.comparing(CountedRequest::time).thenComparing(CountedRequest::dot);

  private MissedFirings() {}

  /** Returns whether a request is a firing, provided that its entity has timers. */
  static boolean isFiring(@Nullable OriginId request) {
    return request != null && request.value().startsWith("timer/");
  }

  /** Returns whether an event begins a command to which the rule applies. */
  static boolean isChecked(ReplicatedEvent<?> event) {
    EventFields fields = event.fields();
    return fields.isCheckedAgainstTimers() && fields.ruling() == null && fields.eventsBefore() == 0;
  }

  /**
   * Returns the conflict of a checked event that is no duplicate, or null if it has none.
   *
   * @param firings the firings that count; later ones are ignored
   */
  static <E> Decision.@Nullable Escalate<E> conflict(
      EntityModel<?, E> model,
      ReplicatedEvent<E> event,
      Decision<E> decision,
      Stream<CountedRequest> firings) {
    if (model.commutes() || decision instanceof Decision.Escalate) {
      return null;
    }
    return firings
        .filter(it -> it.time().compareTo(event.originalTime()) > 0 && precedes(it, event))
        .filter(it -> !event.context().contains(it.dot()))
        // Some replicas have forgotten an older one.
        .filter(
            it -> OriginIndex.remembers(model.rememberRequestsMillis(), it.time(), event.time()))
        .min(ORDER)
        .map(it ->
            new Decision.Escalate<E>(
                Escalation.TIMER_FIRED
                    + ("written before the firing " + it.id().request())
                    + ", but recovered after it",
                decision.effectOf(event.payload()).isPresent()))
        .orElse(null);
  }

  private static boolean precedes(CountedRequest firing, ReplicatedEvent<?> event) {
    int byTime = firing.time().compareTo(event.time());
    return byTime < 0 || (byTime == 0 && firing.dot().compareTo(event.dot()) < 0);
  }
}
