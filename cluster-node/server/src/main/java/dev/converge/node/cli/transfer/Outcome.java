package dev.converge.node.cli.transfer;

/** What an import did with a row. */
enum Outcome {
  CREATED,
  CHANGED,
  UNCHANGED,
  /** An earlier import applied the row, and the entity still has its idempotency key. */
  SKIPPED,
  /** Skipped, and the document has been deleted since. */
  SKIPPED_AND_DELETED,
  REJECTED,
  /** Applied, but the response was lost, or the node is too old to report the effect. */
  UNKNOWN;

  /** A step's outcome, with the reason if it was rejected. */
  record Result(Step step, Outcome outcome, String reason) {
    Result(Step step, Outcome outcome) {
      this(step, outcome, "");
    }
  }
}
