package dev.converge.node.config.internal;

import java.nio.file.Path;
import java.time.Duration;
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
  static FileSettings read(Section section) {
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
