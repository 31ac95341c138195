package dev.converge.replica.journal.index;

/**
 * Thrown when the index of an entity's rows is damaged. Each row still names its entity, so a scan
 * can find them.
 */
public final class DamagedRunException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  DamagedRunException(String key, long first) {
    super("the row index of '" + key + "' from position " + first + " is damaged");
  }
}
