package dev.converge.edge.client.store;

import java.io.File;

/**
 * A device's database was damaged when it was opened. It was put aside, and a new one has what
 * could be read of its writes; states come from the cluster again.
 *
 * @param file the damaged database
 * @param writes how many writes were taken over
 * @param isWhole whether nothing suggests that there were more
 */
public record Damage(File file, int writes, boolean isWhole) {
  /** Describes the damage for display. */
  @Override
  public String toString() {
    return "the device's database was damaged; it is kept as "
        + file
        + ", and "
        + writes
        + " writes were taken over"
        + (isWhole ? "" : "; others could not be read");
  }
}
