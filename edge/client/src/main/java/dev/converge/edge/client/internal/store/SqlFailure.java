package dev.converge.edge.client.internal.store;

import dev.converge.edge.client.store.StorageFullException;
import dev.converge.edge.client.store.StoreException;
import java.io.File;

/** The categories of SQLite errors that a store distinguishes. */
public enum SqlFailure {
  /** The disk is full. */
  FULL,
  /** Another connection has locked the file. */
  LOCKED,
  /** The file is corrupt or is not a database. */
  DAMAGED,
  /** Any other error. */
  OTHER;

  /** Returns the exception that a {@link SqlDatabase} throws for this failure. */
  public StoreException at(File file, Exception cause) {
    return switch (this) {
      case FULL ->
          new StorageFullException(
              "not enough disk space for " + file + "; free some space", cause);
      case LOCKED ->
          new StoreException(
              file + " is in use by another process; only one client can open it at a time", cause);
      case DAMAGED -> new DamagedStoreException(file + " is corrupt: " + cause.getMessage(), cause);
      case OTHER -> new StoreException("cannot use " + file + ": " + cause.getMessage(), cause);
    };
  }
}
