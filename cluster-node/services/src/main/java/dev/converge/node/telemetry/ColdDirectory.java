package dev.converge.node.telemetry;

import dev.converge.crdt.internal.Sha256;
import dev.converge.entity.internal.platform.DurableFiles;
import dev.converge.entity.internal.platform.PrivateFiles;
import dev.converge.node.json.Json;
import dev.converge.replica.logging.Loggers;
import dev.converge.telemetry.TelemetryType;
import java.io.BufferedOutputStream;
import java.io.BufferedReader;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.DigestInputStream;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.LongSummaryStatistics;
import java.util.Set;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;
import org.slf4j.Logger;

/**
 * The cold tier of one device: gzipped JSON lines by day of arrival, and their manifest. One thread
 * at a time may write.
 */
final class ColdDirectory {
  /** The most segments in a file. */
  static final int SEGMENTS = 500;

  private static final Logger LOG = Loggers.of(ColdDirectory.class);
  private static final String SUFFIX = ".jsonl.gz";
  private static final int COPY_DIGITS = 32;
  private static final int BUFFER = 64 << 10;

  private final Path folder;
  private final Path manifestFile;

  ColdDirectory(Path root, String device) {
    if (!TelemetryType.isDevice(device)) {
      throw new IllegalArgumentException(TelemetryType.DEVICE_RULE);
    }
    // Marks capitals, as some file systems would give "A" and "a" the same folder.
    folder = root.resolve(device.replaceAll("[A-Z]", "_$0"));
    manifestFile = folder.resolve("manifest.json");
  }

  /** Returns the device whose directory this would be. */
  static String deviceOf(Path folder) {
    return String.valueOf(folder.getFileName()).replace("_", "");
  }

  Manifest manifest() throws IOException {
    try {
      return Manifest.decode(Files.readAllBytes(manifestFile));
    } catch (NoSuchFileException e) {
      if (files().stream().anyMatch(file -> file.toString().endsWith(SUFFIX))
          && Files.notExists(manifestFile)) {
        throw new IOException(manifestFile + " is missing", e);
      }
      return new Manifest();
    } catch (RuntimeException e) {
      throw new IOException(manifestFile + " cannot be read: " + e.getMessage(), e);
    }
  }

  /**
   * Copies the next segments of one day into a file. After a crash the same file is written anew.
   */
  void archive(Manifest manifest, HotSegments hot) throws IOException {
    begin(manifest);
    LocalDate day = day(hot.nextReceived());
    String name = nextName(manifest, day);
    LongSummaryStatistics times = new LongSummaryStatistics();
    long received = 0;
    Path path = PrivateFiles.file(folder.resolve(name));
    try (FileOutputStream file = new FileOutputStream(path.toFile());
        GZIPOutputStream gzip = new GZIPOutputStream(file, BUFFER)) {
      OutputStream out = new BufferedOutputStream(gzip, BUFFER);
      for (int i = 0; i < SEGMENTS && hot.hasNext() && !day(hot.nextReceived()).isAfter(day); i++) {
        received = Math.max(received, hot.nextReceived());
        for (ReceivedReading one : hot.next()) {
          times.accept(one.reading().timestamp());
          out.write(Json.show(one.json()));
          out.write('\n');
        }
      }
      out.flush();
      gzip.finish();
      DurableFiles.syncContent(file.getFD(), path);
    }
    manifest.files.add(describe(name, times, received));
    DurableFiles.replace(manifestFile, manifest.encode());
  }

  /** Writes the first manifest, since files without one count as damage. */
  void begin(Manifest manifest) throws IOException {
    if (Files.notExists(manifestFile)) {
      install(manifest);
    }
  }

  /** Replaces the manifest, and deletes the files that the new one does not list. */
  void install(Manifest manifest) throws IOException {
    DurableFiles.syncName(PrivateFiles.directory(folder));
    DurableFiles.replace(manifestFile, manifest.encode());
    Set<Path> listed = new HashSet<>();
    manifest.files.forEach(file -> listed.add(folder.resolve(file.name())));
    for (Path file : files()) {
      if (file.toString().endsWith(SUFFIX) && !listed.contains(file)) {
        Files.delete(file);
      }
    }
  }

  /**
   * Returns a file under the name of its copies. That comes from its hash, because each node has
   * other contents under the same numbers.
   */
  static Manifest.ColdFile asCopy(Manifest.ColdFile file) {
    return new Manifest.ColdFile(
        day(file.received()) + "-" + file.sha256().substring(0, COPY_DIGITS) + SUFFIX,
        file.sha256(),
        file.readings(),
        file.earliest(),
        file.latest(),
        file.received());
  }

  /** Returns the next piece of a file, which is empty at its end. */
  byte[] read(String name, long offset, int maxBytes) throws IOException {
    try (InputStream in = Files.newInputStream(path(name))) {
      in.skipNBytes(offset);
      return in.readNBytes(maxBytes);
    }
  }

  /** Writes the next piece of a copy. */
  void receive(String name, long offset, byte[] bytes) throws IOException {
    PrivateFiles.directory(folder);
    try (RandomAccessFile file =
        new RandomAccessFile(PrivateFiles.file(path(name)).toFile(), "rw")) {
      file.seek(offset);
      file.write(bytes);
    }
  }

  /** Checks a complete copy against its hash, and flushes it. */
  void seal(Manifest.ColdFile copy) throws IOException {
    Path path = verified(copy);
    try (RandomAccessFile file = new RandomAccessFile(path.toFile(), "rw")) {
      DurableFiles.syncContent(file.getFD(), path);
    }
  }

  /** Removes the readings that arrived after a time from a manifest that is not installed yet. */
  void cut(Manifest manifest, long until) throws IOException {
    for (Manifest.ColdFile file : List.copyOf(manifest.files)) {
      if (file.received() > until) {
        String name = nextName(manifest, day(until));
        Path path = PrivateFiles.file(folder.resolve(name));
        LongSummaryStatistics times = new LongSummaryStatistics();
        try (BufferedReader in = open(file);
            OutputStream out = new GZIPOutputStream(Files.newOutputStream(path), BUFFER)) {
          for (String line = in.readLine(); line != null; line = in.readLine()) {
            byte[] bytes = (line + "\n").getBytes(StandardCharsets.UTF_8);
            ReceivedReading one = ReceivedReading.of(Json.readByValue(bytes));
            if (one.received() <= until) {
              times.accept(one.reading().timestamp());
              out.write(bytes);
            }
          }
        }
        Manifest.ColdFile rest = describe(name, times, until);
        seal(rest);
        manifest.files.set(manifest.files.indexOf(file), rest);
      }
    }
    manifest.files.removeIf(file -> file.readings() == 0);
  }

  private static String nextName(Manifest manifest, LocalDate day) {
    return String.format(Locale.ROOT, "%s-%06d%s", day, ++manifest.written, SUFFIX);
  }

  private Manifest.ColdFile describe(String name, LongSummaryStatistics times, long received)
      throws IOException {
    return new Manifest.ColdFile(
        name, sha256(name), times.getCount(), times.getMin(), times.getMax(), received);
  }

  /** Resolves a name, which may come from a peer or a backup. */
  private Path path(String name) throws IOException {
    if (!name.matches("[0-9a-f-]+\\.jsonl\\.gz")) {
      throw new IOException("'" + name + "' is not the name of a cold file");
    }
    return folder.resolve(name);
  }

  private static LocalDate day(long millis) {
    return LocalDate.ofInstant(Instant.ofEpochMilli(millis), ZoneOffset.UTC);
  }

  private String sha256(String name) throws IOException {
    try (DigestInputStream in =
        new DigestInputStream(Files.newInputStream(folder.resolve(name)), Sha256.digest())) {
      in.transferTo(OutputStream.nullOutputStream());
      return HexFormat.of().formatHex(in.getMessageDigest().digest());
    }
  }

  boolean has(Manifest.ColdFile file) throws IOException {
    return Files.exists(path(file.name())) && sha256(file.name()).equals(file.sha256());
  }

  /** Checks a file against its hash, and returns its path. */
  Path verified(Manifest.ColdFile file) throws IOException {
    if (!has(file)) {
      throw new IOException(path(file.name()) + " is missing or does not match its hash");
    }
    return path(file.name());
  }

  /** Checks a file against its hash, and opens it. */
  BufferedReader open(Manifest.ColdFile file) throws IOException {
    Path path = verified(file);
    return new BufferedReader(
        new InputStreamReader(
            new GZIPInputStream(Files.newInputStream(path), BUFFER), StandardCharsets.UTF_8));
  }

  /** Deletes the files whose readings all arrived before a time. */
  void forget(Manifest manifest, long before) throws IOException {
    List<Manifest.ColdFile> old =
        manifest.files.stream().filter(file -> file.received() < before).toList();
    for (Manifest.ColdFile file : old) {
      Files.deleteIfExists(folder.resolve(file.name()));
      LOG.info(
          "deleted {} expired readings in {}, SHA-256 {}",
          file.readings(),
          folder.resolve(file.name()),
          file.sha256());
    }
    if (manifest.files.removeAll(old)) {
      DurableFiles.replace(manifestFile, manifest.encode());
    }
  }

  /** Deletes the files of this tier, and no others that the folder may have. */
  void erase() throws IOException {
    for (Path file : files()) {
      if (file.toString().endsWith(SUFFIX) || file.toString().startsWith(manifestFile.toString())) {
        Files.delete(file);
      }
    }
    if (files().isEmpty() && Files.isDirectory(folder)) {
      Files.delete(folder);
    }
  }

  private List<Path> files() throws IOException {
    try (Stream<Path> files = Files.list(folder)) {
      return files.toList();
    } catch (NoSuchFileException e) {
      return List.of();
    }
  }
}
