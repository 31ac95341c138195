package dev.converge.engine.walk;

/** Faults put into the protocol on purpose; the walk must notice each. */
enum Fault {
  /** None: the protocol as it is. */
  NONE,
  /** A promise does not wait for the commit under way, and the journal does not refuse it. */
  PROMISE_BEFORE_COMMIT,
  /** An admitted replica starts at once, and the others count it when they hear of the decision. */
  JOIN_WITHOUT_RECORD,
  /** One replica alone decides who is retired. */
  RETIRE_WITHOUT_MAJORITY,
  /** An empty disk goes on under the incarnation that it had. */
  DOT_REUSED,
  /** Rows sent to a member count as stored there, so they are released one step early. */
  RELEASE_ONE_STEP_EARLY,
  /** Rows held by this node count as final, regardless of other nodes. */
  FINAL_WITHOUT_MAJORITY,
  /** A disk that lost its end goes on without asking the others. */
  NO_GIVE_BACK,
  /** A disk that lost its end keeps its incarnation once a majority has answered. */
  NO_SUCCESSOR,
  /** A retired replica drops what lies past its cut-off. */
  NO_CARRY_OVER,
  /** An event is applied whether its causes are there or not. */
  NO_CAUSAL_CHECK,
  /** Messages sent before the handshake are accepted after it. */
  OLD_SESSION_GOES_ON,
  /** A suspended member returns with its journal, whatever that holds. */
  RETURN_WITH_TAIL,
  /** The successor of a suspended member votes like an empty disk, without the earlier votes. */
  VOTES_FORGOTTEN
}
