package dev.converge.engine.internal.fold;

import dev.converge.engine.event.EventFields;
import dev.converge.engine.event.ReplicatedEvent;

/**
 * The versions of the fold's rules. An event is always judged by the {@linkplain EventFields#rules
 * number} that it carries. So a replica that replays it, one that started from a snapshot, and one
 * that does not know newer rules agree.
 *
 * <table>
 * <caption>The rules</caption>
 * <tr><td>0</td><td>of events without a number</td></tr>
 * <tr><td>1</td><td>a duplicate event stands for the one that counts in its place</td></tr>
 * <tr><td>2</td><td>the handler learns what counts in place of the events that a payload
 * names</td></tr>
 * </table>
 */
public final class FoldRules {
  /** The newest rules that this version knows. */
  public static final int NEWEST = 2;

  private FoldRules() {}

  /** Returns whether the rule that a duplicate stands for its original applies to this event. */
  static boolean seesRepeated(ReplicatedEvent<?> event) {
    return event.fields().rules() >= 1;
  }

  /** Returns whether dots named in this event's payload are resolved to the events that count. */
  static boolean tellsCounted(ReplicatedEvent<?> event) {
    return event.fields().rules() >= 2;
  }
}
