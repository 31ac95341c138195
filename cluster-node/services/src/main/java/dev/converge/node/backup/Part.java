package dev.converge.node.backup;

import java.util.Arrays;
import java.util.Optional;

/** The kinds of {@link dev.converge.replica.journal.BackupPart}, which format version 4 has. */
public enum Part {
  COLD_TELEMETRY('T'),
  ACTORS('R'),
  JDBC_ACTORS('Q');

  /** The letter of its blocks. */
  final char letter;

  Part(char letter) {
    this.letter = letter;
  }

  static Optional<Part> of(char letter) {
    return Arrays.stream(values()).filter(part -> part.letter == letter).findFirst();
  }
}
