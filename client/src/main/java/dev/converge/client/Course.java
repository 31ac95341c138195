package dev.converge.client;

/**
 * The course of a call: what to do after each attempt, so that the call counts once. Pure but for
 * what it remembers; for one thread at a time.
 */
final class Course {
  /** The scope in which a retried request is recognized as a duplicate. */
  enum Kind {
    /** A read, which changes nothing and needs no deduplication. */
    READ,
    /** All nodes. */
    KNOWN_EVERYWHERE,
    /** The node that did it, until it starts again. */
    KNOWN_AT_ONE_NODE
  }

  /** The next step after an attempt. */
  enum Next {
    /** Hand out the answer. */
    ANSWER,
    /** Ask another node, if there is one. */
    ELSEWHERE,
    /** Ask the same run of the same node. */
    SAME_RUN,
    /** Ask whichever node, which may be the same, as if for the first time. */
    AFRESH,
    /** Fail with what the node says. */
    FAIL,
    /** Fail: whether it counts is not known. */
    UNKNOWN
  }

  private final Kind kind;
  private boolean mayCount;

  Course(Kind kind) {
    this.kind = kind;
  }

  /** Records that the request may have been executed, whatever later attempts show. */
  void mayHaveRun() {
    mayCount = changes();
  }

  /** Returns whether each attempt is bound to one run of a node. */
  boolean isForOneRun() {
    return kind == Kind.KNOWN_AT_ONE_NODE;
  }

  /** Returns whether the request is a write. */
  boolean changes() {
    return kind != Kind.READ;
  }

  /** Returns whether an unanswered attempt may have reached a node. */
  boolean mayCount() {
    return mayCount;
  }

  /**
   * Records an attempt's outcome and returns the next step.
   *
   * @param knowsRun whether it was for one run of the node
   */
  Next after(Outcome outcome, boolean knowsRun) {
    boolean mayHaveCounted = mayCount;
    mayCount |= outcome == Outcome.LOST && kind != Kind.READ;
    if (outcome == Outcome.ANSWERED) {
      return Next.ANSWER;
    }
    if (kind != Kind.KNOWN_AT_ONE_NODE) {
      return switch (outcome) {
        case INVALID, REFUSED -> mayHaveCounted ? Next.UNKNOWN : Next.FAIL;
        default -> Next.ELSEWHERE;
      };
    }
    return switch (outcome) {
      case NOT_DONE -> mayHaveCounted ? Next.SAME_RUN : Next.ELSEWHERE;
      case LOST -> knowsRun ? Next.SAME_RUN : Next.UNKNOWN;
      case OTHER_RUN -> mayHaveCounted ? Next.UNKNOWN : Next.AFRESH;
      // The same run would have repeated its response to an attempt that it had executed.
      case REFUSED -> Next.FAIL;
      default -> mayHaveCounted ? Next.UNKNOWN : Next.FAIL;
    };
  }
}
