package dev.converge.edge.client.telemetry;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.converge.entity.internal.platform.PrivateFiles;
import dev.converge.entity.internal.telemetry.Segment;
import dev.converge.node.json.BadInputException;
import dev.converge.node.json.Json;
import dev.converge.telemetry.Reading;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The sealed segments of a device, each in a file named after its last sequence number. Not
 * thread-safe.
 */
final class SegmentFiles {
  private static final Logger LOG = LoggerFactory.getLogger(SegmentFiles.class);
  private static final Pattern NAME = Pattern.compile("(\\d{16})\\.segment");
  private static final String DAMAGED = ".damaged";
  private static final int BLOCK = 4096;
  private static final long MAX_AUDIT_BYTES = 1 << 20;

  private final Path folder;
  private final LogCipher cipher;
  private final NavigableMap<Long, Long> sizes = new TreeMap<>();
  private long bytes;
  private int damaged;

  SegmentFiles(Path folder, LogCipher cipher) throws IOException {
    this.cipher = cipher;
    this.folder = folder;
    try (DirectoryStream<Path> files = Files.newDirectoryStream(folder)) {
      for (Path file : files) {
        Matcher name = NAME.matcher(file.getFileName().toString());
        if (name.matches()) {
          index(Long.parseLong(name.group(1)), Files.size(file));
        } else if (file.toString().endsWith(DAMAGED)) {
          damaged++;
        }
      }
    }
  }

  private Path file(long last) {
    return folder.resolve(String.format(Locale.ROOT, "%016d.segment", last));
  }

  private void index(long last, long length) {
    long size = (length + BLOCK - 1) / BLOCK * BLOCK;
    sizes.put(last, size);
    bytes += size;
  }

  private void unindex(long last) {
    bytes -= Objects.requireNonNull(sizes.remove(last));
  }

  void add(List<Reading> readings) throws IOException {
    long last = readings.get(readings.size() - 1).sequence();
    index(last, cipher.writeSegment(file(last), Segment.of(readings)));
  }

  /** Reads the first intact segment that ends after a sequence number; empty if there is none. */
  List<Reading> after(long sequence) throws IOException {
    for (Long last = sizes.higherKey(sequence); last != null; last = sizes.higherKey(last)) {
      try {
        return cipher.readSegment(file(last)).readings();
      } catch (BadInputException e) {
        setAside(file(last));
      } catch (NoSuchFileException e) {
        LOG.error("{} has been deleted; its readings are skipped", file(last));
      }
      unindex(last);
    }
    return Collections.emptyList();
  }

  void setAside(Path file) throws IOException {
    Path kept = file.resolveSibling(file.getFileName() + "." + UUID.randomUUID() + DAMAGED);
    Files.move(file, kept);
    damaged++;
    LOG.error("a telemetry log file is corrupt and was renamed to {}", kept);
  }

  /**
   * Returns the last sequence number of the oldest segment; the largest number if there is none.
   */
  long oldest() {
    return sizes.isEmpty() ? Long.MAX_VALUE : sizes.firstKey();
  }

  long sealedAt(long last) {
    return file(last).toFile().lastModified();
  }

  /** Deletes a segment, and records that in {@code deleted.jsonl}. */
  void delete(long last, String reason, long now) throws IOException {
    ObjectNode line =
        Json.object()
            .put("at", Instant.ofEpochMilli(now).toString())
            .put("last", last)
            .put("reason", reason);
    if (Files.exists(file(last))) {
      line.put("sha256", cipher.readSegment(file(last)).sha256());
      Files.delete(file(last)); // first, as a full disk has no room for the record
    }
    unindex(last);
    Path audit = folder.resolve("deleted.jsonl");
    if (audit.toFile().length() > MAX_AUDIT_BYTES) {
      Files.move(audit, folder.resolve("deleted.1.jsonl"), StandardCopyOption.REPLACE_EXISTING);
    }
    try (OutputStream out = new FileOutputStream(PrivateFiles.file(audit).toFile(), true)) {
      out.write((line + "\n").getBytes(StandardCharsets.UTF_8));
    }
  }

  long lastSequence() {
    return sizes.isEmpty() ? 0 : sizes.lastKey();
  }

  long bytes() {
    return bytes;
  }

  int damaged() {
    return damaged;
  }
}
