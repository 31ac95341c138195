package dev.converge.edge.client.store;

import java.io.File;

/** The failures of SQLite that a store tells apart. */
public enum SqlFailure {
  /** The disk is full. */
  FULL,
  /** Another connection has the file. */
  LOCKED,
  /** The file is corrupt, or no database. */
  DAMAGED,
  /** Anything else. */
  OTHER;

  /** Returns the exception that a {@link SqlDatabase} throws for this failure. */
  public StoreException at(File file, Exception cause) {
    return switch (this) {
      case FULL ->
          new StorageFullException("there is no room for " + file + ": free some space", cause);
      case LOCKED ->
          new StoreException(
              file + " is used by another process: a device's data belongs to one at a time",
              cause);
      case DAMAGED -> new DamagedStoreException(file + " is damaged: " + cause.getMessage(), cause);
      case OTHER -> new StoreException("cannot use " + file + ": " + cause.getMessage(), cause);
    };
  }
}
