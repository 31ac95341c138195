package dev.converge.node.telemetry;

import dev.converge.crdt.platform.Sha256;
import dev.converge.node.json.Json;
import dev.converge.pekko.platform.DurableFiles;
import dev.converge.pekko.platform.PrivateFiles;
import dev.converge.telemetry.TelemetryType;
import java.io.BufferedOutputStream;
import java.io.BufferedReader;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.DigestInputStream;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.LongSummaryStatistics;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The cold tier of one device: gzipped JSON lines by day of arrival, and their manifest. One thread
 * at a time may write.
 */
final class ColdDirectory {
  /** The most segments in a file. */
  static final int SEGMENTS = 500;

  private static final Logger LOG = LoggerFactory.getLogger(ColdDirectory.class);
  private static final String SUFFIX = ".jsonl.gz";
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
    if (Files.notExists(manifestFile)) {
      PrivateFiles.directory(folder);
      DurableFiles.syncName(folder);
      DurableFiles.replace(manifestFile, manifest.encode());
    }
    LocalDate day = day(hot.nextReceived());
    String name = String.format(Locale.ROOT, "%s-%06d%s", day, ++manifest.written, SUFFIX);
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
    manifest.files.add(
        new Manifest.ColdFile(
            name, sha256(name), times.getCount(), times.getMin(), times.getMax(), received));
    DurableFiles.replace(manifestFile, manifest.encode());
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

  /** Checks a file against its hash, and opens it. */
  BufferedReader open(Manifest.ColdFile file) throws IOException {
    Path path = folder.resolve(file.name());
    if (Files.notExists(path) || !sha256(file.name()).equals(file.sha256())) {
      throw new IOException(path + " is missing or does not match its hash");
    }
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
