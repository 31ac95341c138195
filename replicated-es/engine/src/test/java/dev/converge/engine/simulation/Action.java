package dev.converge.engine.simulation;

/**
 * An external action on a world at a given time. Its random choices come from its salt, so they
 * stay the same when other actions are left out.
 */
record Action(long time, Kind kind, long salt) implements Comparable<Action> {
  enum Kind {
    COMMAND,
    DECIDE,
    CRASH,
    PARTITION,
    CUT_LINK,
    CLOCK_JUMP,
    LOSE_DISK,
    DESTROY,
    RETIRE,
    FORCE,
    JOIN,
    SUSPEND
  }

  @Override
  public int compareTo(Action other) {
    return Long.compare(time, other.time);
  }

  @Override
  public String toString() {
    return time + " " + kind;
  }
}
