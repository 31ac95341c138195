package dev.converge.node.cli.transfer;

import java.nio.file.Path;
import java.util.Locale;
import java.util.Optional;

/** The file formats of import and export. */
public enum FileFormat {
  CSV,
  JSONL;

  /** Returns the format that a file's extension indicates. */
  public static Optional<FileFormat> ofName(Path file) {
    String name = file.toString().toLowerCase(Locale.ROOT).replaceFirst("\\.gz$", "");
    if (name.endsWith(".csv") || name.endsWith(".tsv")) {
      return Optional.of(CSV);
    }
    return name.endsWith(".jsonl") || name.endsWith(".ndjson") || name.endsWith(".json")
        ? Optional.of(JSONL)
        : Optional.empty();
  }
}
