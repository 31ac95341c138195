package dev.converge.node.disk;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The files of one folder, as the system has them and as they are on the disk: what was written
 * since a file's last {@code fsync} may be lost with the power, any block of it, and what became of
 * names since the folder's last one, from the newest back.
 */
final class Disk {
  private static final int BLOCK = 4_096;

  private final Map<String, File> names = new TreeMap<>();
  private final Map<String, File> storedNames = new TreeMap<>();
  private final List<Consumer<Map<String, File>>> renaming = new ArrayList<>();

  private static final class Content {
    byte[] bytes = new byte[0];
    int size;

    Content copy() {
      Content copy = new Content();
      copy.bytes = Arrays.copyOf(bytes, size);
      copy.size = size;
      return copy;
    }

    void write(long at, byte[] data, int from, int to) {
      int end = Math.toIntExact(at + to);
      if (end > bytes.length) {
        bytes = Arrays.copyOf(bytes, Math.max(end, 2 * bytes.length));
      }
      System.arraycopy(data, from, bytes, Math.toIntExact(at + from), to - from);
      size = Math.max(size, end);
    }

    void truncate(long length) {
      int end = Math.toIntExact(length);
      if (end < size) {
        Arrays.fill(bytes, end, size, (byte) 0);
      } else if (end > bytes.length) {
        bytes = Arrays.copyOf(bytes, end);
      }
      size = end;
    }
  }

  private static final class File {
    final Content now = new Content();
    final Content stored = new Content();
    final List<Change> changes = new ArrayList<>();
  }

  /** A write, or a new length. */
  @SuppressWarnings("ArrayRecordComponent") // never compared
  private record Change(long at, byte @Nullable [] data) {
    void apply(Content to) {
      if (data == null) {
        to.truncate(at);
      } else {
        to.write(at, data, 0, data.length);
      }
    }

    /** Applies the change with some blocks lost, or not at all. */
    void applySome(Content to, Random random, double lost) {
      if (data == null) {
        if (random.nextDouble() >= lost) {
          to.truncate(at);
        }
        return;
      }
      for (int from = 0; from < data.length; ) {
        int end = (int) Math.min(data.length, from + BLOCK - (at + from) % BLOCK);
        if (random.nextDouble() >= lost) {
          to.write(at, data, from, end);
        }
        from = end;
      }
    }
  }

  /** Returns a folder with these files, all of it on the disk. */
  static Disk of(Path folder) throws IOException {
    Disk disk = new Disk();
    try (var found = Files.list(folder)) {
      for (Path each : found.filter(Files::isRegularFile).toList()) {
        String name = each.getFileName().toString();
        disk.create(name);
        disk.write(name, 0, Files.readAllBytes(each));
        disk.sync(name);
      }
    }
    disk.syncFolder();
    return disk;
  }

  private File file(String name) {
    return Objects.requireNonNull(names.get(name), () -> "there is no file " + name);
  }

  private void change(File file, Change change) {
    change.apply(file.now);
    file.changes.add(change);
  }

  private void rename(Consumer<Map<String, File>> step) {
    step.accept(names);
    renaming.add(step);
  }

  void create(String name) {
    if (!names.containsKey(name)) {
      File file = new File();
      rename(map -> map.put(name, file));
    }
  }

  void write(String name, long at, byte[] data) {
    change(file(name), new Change(at, data));
  }

  void truncate(String name, long size) {
    change(file(name), new Change(size, null));
  }

  void delete(String name) {
    rename(map -> map.remove(name));
  }

  void move(String from, String to) {
    File file = file(from);
    rename(map -> {
      map.remove(from);
      map.put(to, file);
    });
  }

  void sync(String name) {
    File file = file(name);
    file.changes.forEach(change -> change.apply(file.stored));
    file.changes.clear();
  }

  void syncFolder() {
    renaming.forEach(step -> step.accept(storedNames));
    renaming.clear();
  }

  /** Writes the files as a killed process leaves them. */
  void writeTo(Path folder) throws IOException {
    for (Map.Entry<String, File> each : names.entrySet()) {
      write(each.getValue().now, folder.resolve(each.getKey()));
    }
  }

  /** Writes only what has been flushed. */
  void writeFlushedTo(Path folder) throws IOException {
    for (Map.Entry<String, File> each : storedNames.entrySet()) {
      write(each.getValue().stored, folder.resolve(each.getKey()));
    }
  }

  /** Writes the files as a power loss may leave them. */
  void writeSomeTo(Path folder, Random random) throws IOException {
    Map<String, File> left = new TreeMap<>(storedNames);
    renaming.subList(0, random.nextInt(renaming.size() + 1)).forEach(step -> step.accept(left));
    double lost = new double[] {0.05, 0.5, 1}[random.nextInt(3)];
    for (Map.Entry<String, File> each : left.entrySet()) {
      Content content = each.getValue().stored.copy();
      each.getValue().changes.forEach(change -> change.applySome(content, random, lost));
      write(content, folder.resolve(each.getKey()));
    }
  }

  private static void write(Content content, Path to) throws IOException {
    Files.write(to, Arrays.copyOf(content.bytes, content.size));
  }
}
