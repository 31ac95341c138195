package dev.converge.multinode.release;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import java.util.zip.ZipOutputStream;

/** A folder, or a file, as one small file. */
final class Zip {
  private Zip() {}

  static void pack(Path from, Path zip) throws IOException {
    List<Path> files;
    try (Stream<Path> all = Files.walk(from)) {
      // Nodes and devices unpack the library of SQLite into their folders again, and the
      // LOG of IndexedDB only names the paths of the machine that wrote it.
      files =
          all.filter(Files::isRegularFile)
              .filter(file -> !file.toString().contains("sqlitejdbc") && !file.endsWith("LOG"))
              .sorted()
              .toList();
    }
    try (ZipOutputStream out = new ZipOutputStream(Files.newOutputStream(zip))) {
      out.setLevel(9);
      for (Path file : files) {
        out.putNextEntry(new ZipEntry(from.resolveSibling("").relativize(file).toString()));
        Files.copy(file, out);
      }
    }
  }

  static void unpack(Path zip, Path to) throws IOException {
    try (ZipInputStream in = new ZipInputStream(Files.newInputStream(zip))) {
      for (ZipEntry entry = in.getNextEntry(); entry != null; entry = in.getNextEntry()) {
        Path file = to.resolve(entry.getName());
        Files.createDirectories(file.getParent());
        try (OutputStream out = Files.newOutputStream(file)) {
          in.transferTo(out);
        }
      }
    }
  }
}
