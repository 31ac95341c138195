package dev.converge.pekko;

import org.jspecify.annotations.Nullable;

/**
 * Thrown when the deployed code of an entity type cannot rebuild an entity from its stored data. No
 * data is lost or written: the entity is available again once code that can read the data is
 * deployed. The message names the entity, the cause and the remedy.
 */
public final class IncompatibleDataException extends EntityUnavailableException {
  private static final long serialVersionUID = 1L;

  public IncompatibleDataException(String message, @Nullable Throwable cause) {
    super(message, cause);
  }
}
