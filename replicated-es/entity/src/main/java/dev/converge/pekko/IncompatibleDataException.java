package dev.converge.pekko;

import org.jspecify.annotations.Nullable;

/**
 * The deployed code of an entity type cannot rebuild an entity from its stored data. Nothing is
 * lost and nothing is written: the entity works again under code that reads the data. The message
 * names the entity, the cause and the remedy.
 */
public final class IncompatibleDataException extends EntityUnavailableException {
  private static final long serialVersionUID = 1L;

  public IncompatibleDataException(String message, @Nullable Throwable cause) {
    super(message, cause);
  }
}
