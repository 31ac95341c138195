package dev.converge.edge.client.store;

import java.io.File;

/**
 * Describes corruption that was detected when a device's database was opened. The corrupt file was
 * renamed, and its readable writes were copied to a new database. Entity states are downloaded
 * again.
 *
 * @param file the renamed corrupt database
 * @param writes the number of recovered writes
 * @param isWhole true if there is no indication that any write was lost
 */
public record Damage(File file, int writes, boolean isWhole) {
  /** Returns a human-readable description. */
  @Override
  public String toString() {
    return "the device's database was corrupt and was renamed to "
        + file
        + "; "
        + writes
        + " writes were recovered"
        + (isWhole ? "" : ", but others could not be read");
  }
}
