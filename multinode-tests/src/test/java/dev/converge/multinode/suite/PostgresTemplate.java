package dev.converge.multinode.suite;

import io.zonky.test.db.postgres.embedded.EmbeddedPostgres;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** New data directories for PostgreSQL, copied from one, since {@code initdb} takes seconds. */
final class PostgresTemplate {
  private static @Nullable Path template;

  private PostgresTemplate() {}

  /** Creates the data directory of an empty server. */
  static void copyTo(Path directory) throws IOException {
    Path source = template();
    Files.createDirectories(directory.getParent());
    for (Path file : contents(source)) {
      // PostgreSQL refuses a directory that others can read.
      Files.copy(
          file, directory.resolve(source.relativize(file)), StandardCopyOption.COPY_ATTRIBUTES);
    }
  }

  private static synchronized Path template() throws IOException {
    if (template == null) {
      Path created = Files.createTempDirectory("postgresql-template");
      try {
        EmbeddedPostgres.builder()
            .setDataDirectory(created)
            .setCleanDataDirectory(false)
            .start()
            .close();
      } finally {
        contents(created).forEach(file -> file.toFile().deleteOnExit());
      }
      template = created;
    }
    return template;
  }

  /** Lists each directory before its files. */
  private static List<Path> contents(Path directory) throws IOException {
    try (Stream<Path> files = Files.walk(directory)) {
      return files.toList();
    }
  }
}
