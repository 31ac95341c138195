package dev.converge.replica.membership;

/** A deliberate defect, to see the tests fail. */
enum SimFault {
  NONE(1),
  /** The state machine's decisions are not stored, so a crash forgets them. */
  EFFECTS_BEFORE_STORED(439),
  /** A row on its way into the journal does not hold up the closing of its log. */
  CLOSED_WHILE_STORING(313),
  /** Nothing is carried over from a former incarnation. */
  NO_CARRY_OVER(1);

  /** The first history that showed it when this was written. */
  final long seed;

  SimFault(long seed) {
    this.seed = seed;
  }
}
