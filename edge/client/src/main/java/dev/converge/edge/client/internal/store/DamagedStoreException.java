package dev.converge.edge.client.internal.store;

import dev.converge.edge.client.store.StoreException;
import org.jspecify.annotations.Nullable;

/** Damage to the database. Found while opening, it leads to a {@link Rescue}. */
final class DamagedStoreException extends StoreException {
  private static final long serialVersionUID = 1L;

  DamagedStoreException(String message, @Nullable Throwable cause) {
    super(message, cause);
  }
}
