package dev.converge.crdt.internal;

import java.io.File;
import org.jspecify.annotations.Nullable;

/** Resolves the paths in configuration files. */
public final class ConfiguredPath {
  private ConfiguredPath() {}

  /**
   * Resolves {@code path}, in which a leading {@code ~/} is the user's home directory. Earlier
   * releases created a directory named {@code ~} for such a path; one that exists stays in use.
   *
   * @param base the directory of relative paths; null for the working directory
   */
  public static File resolve(@Nullable File base, String path) {
    File literal = new File(path).isAbsolute() ? new File(path) : new File(base, path);
    return path.startsWith("~/") && !literal.exists()
        ? new File(System.getProperty("user.home"), path.substring(2))
        : literal;
  }
}
