package dev.converge.edge.client.telemetry;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.entity.internal.platform.DurableFiles;
import dev.converge.entity.internal.platform.PrivateFiles;
import dev.converge.entity.internal.telemetry.Segment;
import dev.converge.telemetry.Reading;
import java.io.Closeable;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The append-only file of the readings that are not sealed yet. Not thread-safe. */
final class OpenSegment implements Closeable {
  /** Unlike a channel, this stays open when a thread that appends is interrupted. */
  private final RandomAccessFile file;

  private final Path path;
  private final boolean syncs;
  private final LogCipher cipher;
  private final List<Reading> readings = new ArrayList<>();
  private long length;
  private int bytes;

  /** Seals the readings that an earlier run has left, and begins anew. */
  OpenSegment(Path path, boolean syncs, SegmentFiles segments, LogCipher cipher)
      throws IOException {
    this.cipher = cipher;
    recover(path, segments);
    this.path = path;
    this.syncs = syncs;
    this.file = new RandomAccessFile(PrivateFiles.file(path).toFile(), "rw");
    file.setLength(0);
    DurableFiles.syncName(path);
  }

  private void recover(Path path, SegmentFiles segments) throws IOException {
    List<Optional<JsonNode>> lines = cipher.readLines(path);
    List<Reading> stretch = new ArrayList<>();
    for (Optional<JsonNode> line : lines) {
      Reading reading = line.map(Reading::of).orElse(null);
      // A crash right after a sealing leaves readings that a segment has too.
      if (reading == null || reading.sequence() <= segments.lastSequence()) {
        continue;
      }
      if (!stretch.isEmpty() && reading.sequence() != stretch.get(0).sequence() + stretch.size()) {
        segments.add(stretch);
        stretch.clear();
      }
      stretch.add(reading);
    }
    if (!stretch.isEmpty()) {
      segments.add(stretch);
    }
    if (lines.contains(Optional.<JsonNode>empty())) {
      segments.setAside(path);
    }
  }

  boolean hasRoomFor(int size) {
    return readings.size() < Segment.MAX_READINGS && bytes + size <= Segment.MAX_BYTES;
  }

  void append(Reading reading, int size) throws IOException {
    byte[] line = cipher.line(reading.json());
    try {
      file.seek(length);
      file.write(line);
      if (syncs) {
        DurableFiles.syncContent(file.getFD(), path);
      }
    } catch (IOException e) {
      file.setLength(length);
      throw e;
    }
    length += line.length;
    bytes += size;
    readings.add(reading);
  }

  List<Reading> readings() {
    return readings;
  }

  void clear() throws IOException {
    readings.clear();
    bytes = 0;
    file.setLength(0);
    length = 0;
  }

  @Override
  public void close() throws IOException {
    file.close();
  }
}
