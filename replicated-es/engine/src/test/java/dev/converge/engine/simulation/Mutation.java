package dev.converge.engine.simulation;

/** Faults put into the protocol on purpose; the simulation must notice each. */
enum Mutation {
  /** None: the protocol as it is. */
  NONE,
  /** Events are delivered without a look at what they depend on. */
  SKIP_CAUSAL_CHECK,
  /** A late event is applied on top instead of in its place. */
  SKIP_REFOLD,
  /** Rows sent to a member count as stored there, so they are released one step early. */
  RELEASE_ONE_STEP_EARLY,
  /** The journal commits a write that was queued when the promise was given, and older. */
  PROMISE_BEFORE_COMMIT,
  /** An admitted replica starts at once, and the others count it when they hear of the decision. */
  JOIN_WITHOUT_RECORD,
  /** One replica alone decides who is retired. */
  RETIRE_WITHOUT_MAJORITY,
  /** An empty disk goes on under the incarnation that it had. */
  DOT_REUSED,
  /** Requests lose their name on the way into the log. */
  ORIGIN_ID_IGNORED,
  /** A replica hands on only its own log. */
  DROP_RELAY,
  /** Replies and sends before the write is stored. */
  REPLY_BEFORE_STORED,
  /** Released events that a new event has not seen are not reloaded. */
  TAIL_NOT_READ_AGAIN,
  /** A retired replica drops what lies past its cut-off. */
  NO_CARRY_OVER,
  /** A replica that should take nothing more of a log takes it. */
  FENCE_IGNORED,
  /** Rows held by this node count as final, regardless of other nodes. */
  FINAL_WITHOUT_MAJORITY,
  /** A minority suspends the other members. */
  SUSPEND_WITHOUT_MAJORITY,
  /** A suspended member leaves the frontiers like a retired one. */
  SUSPENDED_NOT_AWAITED,
  /** A suspended member continues to finalize. */
  SUSPENDED_FINALIZES,
  /** A suspended member reports its rows when it votes. */
  SUSPENDED_ADDS_TO_BASE,
  /** A suspended member returns with its journal, whatever that holds. */
  RETURN_WITH_TAIL,
  /** A successor takes its first times from its own clock, not from its join record. */
  RETURN_BEFORE_RECORD,
  /** A successor whose join record is cut off gets no other sponsor. */
  NO_SECOND_SPONSOR,
  /** An execution that has missed an applied event is applied too. */
  LOSERS_APPLIED,
  /** A command without events responds from the local state. */
  REFUSAL_AT_ONCE,
  /** A refusal in a group counts once the group is final, even if its events have lost. */
  REFUSAL_IN_LOST_GROUP,
  /** A read waits for the finality of the local state, and asks no member. */
  NO_BARRIER,
  /** A recovered execution is judged by its context alone. */
  RECOVERED_BY_CONTEXT
}
