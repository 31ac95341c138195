package dev.converge.multinode.postgres;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** The samples in the manual. */
final class Manual {
  private Manual() {}

  /** Returns a page's first code block with a label. */
  static String block(String page, String label) {
    try {
      String text = Files.readString(Path.of("../docs", page + ".md"));
      return text.split("```" + label + "\n", -1)[1].split("```", -1)[0];
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
