package dev.converge.edge.client;

/**
 * The work that is only on a device.
 *
 * @param writes the writes that a majority of nodes does not have yet
 * @param files the attachments that it does not have yet, except those of failed writes
 * @param failed the {@linkplain EdgeQueue#refused failed} writes, which wait for the application
 */
public record Unsent(int writes, int files, int failed) {
  /** Returns the sum, which is 0 if all work is safe in the cluster. */
  public int total() {
    return writes + files + failed;
  }
}
