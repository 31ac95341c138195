package dev.converge.node.testing;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;

/** The samples in the manual. */
public final class Manual {
  private Manual() {}

  /** Returns the code blocks with a label, from a page such as {@code queries}. */
  public static List<String> blocks(String page, String label) throws IOException {
    return Pattern.compile("```" + label + "\n(.*?)```", Pattern.DOTALL)
        .matcher(Files.readString(Path.of("../../docs", page + ".md")))
        .results()
        .map(block -> block.group(1))
        .toList();
  }
}
