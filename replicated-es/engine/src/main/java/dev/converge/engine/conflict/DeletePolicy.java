package dev.converge.engine.conflict;

/** The policy for a deletion that is concurrent with an update. */
public enum DeletePolicy {
  /**
   * The deletion wins. An update ordered after the deletion is discarded, and the effect of one
   * ordered before it is deleted.
   */
  DELETE_WINS,
  /**
   * The update wins. A deletion ordered after the update is discarded. An update ordered after the
   * deletion applies to the deleted value, so the event handler must retain that value, for example
   * in a {@code Deletable}, which only marks it as deleted.
   */
  UPDATE_WINS
}
