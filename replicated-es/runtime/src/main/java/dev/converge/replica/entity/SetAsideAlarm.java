package dev.converge.replica.entity;

/** The text of the log and of the alarm for an entity with events that are set aside. */
public final class SetAsideAlarm {
  private SetAsideAlarm() {}

  /** Describes the events of one entity, with the remedy. */
  public static String describe(int events) {
    return (events == 1 ? "1 event" : events + " events")
        + " set aside or in conflict with a timer. Decide each such command in the console or at"
        + " /v1/conflicts, which gives the reason. If the event handler or the resolver threw an"
        + " exception after a concurrent write, let the handler accept every event in every state,"
        + " or declare the type linearizable(). If a timer fired before an earlier write was"
        + " recovered, compensate for the firing";
  }
}
