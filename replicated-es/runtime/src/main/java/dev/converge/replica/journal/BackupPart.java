package dev.converge.replica.journal;

import java.io.IOException;

/**
 * Data outside the replicated logs that a backup contains. Its methods block, and throw an
 * unchecked exception if the data cannot be read.
 */
public interface BackupPart {
  /** The size at which a page ends. */
  int PAGE_BYTES = 1 << 20;

  /** A receiver of the pages of one part, in their order. */
  @FunctionalInterface
  interface Pages {
    void add(byte[] page) throws IOException;
  }

  boolean isEmpty();

  /**
   * Writes the data, which is no page if there is none.
   *
   * @throws IOException only if {@code out} does
   */
  void export(Pages out) throws IOException;
}
