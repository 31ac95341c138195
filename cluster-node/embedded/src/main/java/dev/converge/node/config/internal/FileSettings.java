package dev.converge.node.config.internal;

import com.typesafe.config.Config;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;

/**
 * The settings under {@code converge.files}. Sizes are in bytes.
 *
 * @param directory empty for the default, which is in the data directory
 * @param keepUnused how long a file outlives its last reference, in final time
 */
public record FileSettings(
    boolean isEnabled,
    Optional<Path> directory,
    long maxSize,
    long entityQuota,
    long quota,
    Duration keepUnused) {
  private static final String PATH = "converge.files";

  /** As in the reference file, which an embedded node does not parse. */
  private static final Map<String, Object> DEFAULTS =
      Map.of(
          PATH + ".enabled", false,
          PATH + ".directory", "",
          PATH + ".max-size", "100 MiB",
          PATH + ".entity-quota", "1 GiB",
          PATH + ".quota", "10 GiB",
          PATH + ".keep-unused", "30d");

  /**
   * Returns the file settings of a node.
   *
   * @throws IllegalArgumentException if a value is invalid
   */
  public static FileSettings from(Config raw) {
    return Section.readWithDefaults(raw, "files", DEFAULTS, FileSettings::read);
  }

  public static FileSettings read(Section section) {
    boolean hasDirectory =
        !section.text("directory", _ -> true, "must be a directory path", "").isEmpty();
    FileSettings settings =
        new FileSettings(
            section.flag("enabled"),
            hasDirectory ? Optional.of(section.folder("directory")) : Optional.empty(),
            size(section, "max-size"),
            size(section, "entity-quota"),
            size(section, "quota"),
            section.lifetime(
                "keep-unused",
                Duration.ofSeconds(1),
                Duration.ofDays(1),
                Duration.ofDays(3650),
                "must be a duration from 1s to 3650d"));
    section.finish();
    return settings;
  }

  private static long size(Section section, String key) {
    return section.bytes(key, 1, 1L << 50, "must be a size from 1 B to 1 PiB");
  }
}
