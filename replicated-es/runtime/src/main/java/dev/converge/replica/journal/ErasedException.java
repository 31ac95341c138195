package dev.converge.replica.journal;

/** Thrown when an event is refused because its entity is permanently erased. */
public final class ErasedException extends JournalException {
  private static final long serialVersionUID = 1L;

  ErasedException(String key) {
    super(key + " is erased and does not accept writes", null);
  }
}
