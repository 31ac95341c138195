package dev.converge.edge.client.telemetry;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.converge.edge.client.store.StorageFullException;
import dev.converge.entity.internal.platform.DurableFiles;
import dev.converge.entity.internal.platform.PrivateFiles;
import dev.converge.node.json.Json;
import dev.converge.telemetry.Reading;
import dev.converge.telemetry.TelemetrySummary;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.Collectors;
import javax.crypto.SecretKey;
import org.jspecify.annotations.Nullable;

/**
 * A device's log of readings on its disk: append, recovery, snapshots and retention. Thread-safe.
 */
final class TelemetryLog implements Closeable {
  static final String SNAPSHOT = "snapshot";
  private static final String DELIVERED = "delivered";

  private final UUID run = UUID.randomUUID();
  private final Path folder;
  private final TelemetryOptions options;
  private final LogCipher cipher;
  private final SegmentFiles segments;
  private final OpenSegment open;
  private final TelemetrySummary summary;
  private final TimeCorrection time;

  private long last;
  private long delivered;
  private long snapshotSequence;
  private long snapshotAt;
  private long openedAt;
  private boolean isClosed;

  TelemetryLog(Path folder, TelemetryOptions options, boolean syncs, List<SecretKey> keys)
      throws IOException {
    this.folder = PrivateFiles.directory(folder);
    this.options = options;
    DurableFiles.syncName(folder);
    snapshotAt = steady();
    time = new TimeCorrection(snapshotAt);
    cipher = LogCipher.open(folder, keys);
    segments = new SegmentFiles(folder, cipher);
    delivered = load(DELIVERED).path("sequence").asLong();
    JsonNode snapshot = load(SNAPSHOT);
    snapshotSequence = snapshot.path("sequence").asLong();
    summary =
        snapshot.isEmpty() ? new TelemetrySummary() : TelemetrySummary.of(snapshot.get("summary"));
    open = new OpenSegment(folder.resolve("open.log"), syncs, segments, cipher);
    last = Math.max(segments.lastSequence(), Math.max(delivered, snapshotSequence));
    for (List<Reading> next = segments.after(snapshotSequence);
        !next.isEmpty();
        next = segments.after(lastOf(next))) {
      next.forEach(summary::add);
      // Due at once, or a device whose runs are all short would never take one.
      snapshotAt = steady() - options.snapshotInterval().toMillis();
    }
  }

  /** Reads a file whose loss the log survives: it then replays or sends more. */
  private JsonNode load(String name) throws IOException {
    Path file = folder.resolve(name);
    List<Optional<JsonNode>> lines = cipher.readLines(file);
    if (lines.size() == 1 && lines.get(0).isPresent()) {
      return lines.get(0).get();
    }
    if (Files.exists(file)) {
      segments.setAside(file);
    }
    return Json.object();
  }

  static long lastOf(List<Reading> segment) {
    return segment.get(segment.size() - 1).sequence();
  }

  private long steady() {
    return options.steadyMillis().getAsLong();
  }

  private long wall() {
    return Math.max(0, options.wallMillis().getAsLong());
  }

  synchronized Reading append(String type, ObjectNode fields, @Nullable UUID id)
      throws IOException {
    UUID eventId = id == null ? Reading.idOf(run, last + 1) : id;
    boolean isTracked = options.schemas().tracksIds(type);
    if (id != null && !isTracked) {
      throw new IllegalArgumentException(
          "custom event ids require ReadingSchemas.trackingIds(\"" + type + "\")");
    }
    Set<UUID> active = summary.activeIds();
    if (isTracked && active.size() >= TelemetrySummary.MAX_IDS && !active.contains(eventId)) {
      throw new IllegalStateException(
          "a device can have at most "
              + TelemetrySummary.MAX_IDS
              + " active ids; remove some first");
    }
    return write(isTracked ? Reading.Kind.ADD : Reading.Kind.PLAIN, eventId, type, fields);
  }

  synchronized boolean remove(UUID id) throws IOException {
    ObjectNode tags = summary.tags(id);
    if (!tags.isEmpty()) {
      write(Reading.Kind.REMOVE, id, "tombstone", tags);
    }
    return !tags.isEmpty();
  }

  private Reading write(Reading.Kind kind, UUID id, String type, ObjectNode fields)
      throws IOException {
    checkOpen();
    long now = steady();
    Reading reading =
        time.stamp(
            new Reading(
                run,
                last + 1,
                id,
                wall(),
                Reading.Clock.UNKNOWN,
                kind,
                type,
                options.schemas().version(type),
                fields),
            now);
    int size = reading.checkedSize();
    if (!open.hasRoomFor(size)) {
      seal();
    }
    if (open.readings().isEmpty()) {
      makeRoom();
      openedAt = now;
    }
    open.append(reading, size);
    last++;
    summary.add(reading);
    return reading;
  }

  private void makeRoom() throws IOException {
    expire();
    if (segments.bytes() >= options.maxBytes()) {
      throw new StorageFullException(
          "undelivered telemetry has reached maxBytes ("
              + options.maxBytes()
              + "); connect the device, or increase maxBytes",
          null);
    }
  }

  /** Closes the open segment, so that it can be sent, and returns the newest sequence number. */
  synchronized long seal() throws IOException {
    checkOpen();
    if (!open.readings().isEmpty()) {
      segments.add(open.readings());
      open.clear();
    }
    return last;
  }

  /** Deletes, seals and takes a snapshot, each if it is due. */
  synchronized void maintain() throws IOException {
    checkOpen();
    expire();
    if (steady() - openedAt >= options.segmentAge().toMillis()) {
      seal();
    }
    if (last > snapshotSequence && steady() - snapshotAt >= options.snapshotInterval().toMillis()) {
      snapshot();
    }
  }

  private void snapshot() throws IOException {
    ObjectNode json = Json.object().put("sequence", seal());
    DurableFiles.replace(
        folder.resolve(SNAPSHOT), cipher.line(json.set("summary", summary.json())));
    snapshotSequence = last;
    snapshotAt = steady();
  }

  private void expire() throws IOException {
    for (long oldest = segments.oldest(); oldest <= delivered; oldest = segments.oldest()) {
      boolean isFull = segments.bytes() >= options.maxBytes();
      if (!isFull && wall() - segments.sealedAt(oldest) < options.retention().toMillis()) {
        return;
      }
      if (oldest > snapshotSequence) {
        snapshot();
      }
      segments.delete(oldest, isFull ? "maxBytes" : "retention", wall());
    }
  }

  /** Returns the next sealed segment with its times corrected; empty if there is none. */
  synchronized List<Reading> segmentAfter(long sequence) throws IOException {
    checkOpen();
    List<Reading> readings = new ArrayList<>(segments.after(sequence));
    readings.replaceAll(time::correct);
    if (readings.isEmpty() && sequence == delivered) {
      deliver(last - open.readings().size()); // any numbers between were in damaged segments
    }
    return readings;
  }

  synchronized List<Reading> since(long sequence, int limit) throws IOException {
    checkOpen();
    List<Reading> found = new ArrayList<>();
    for (List<Reading> next = segments.after(sequence);
        !next.isEmpty() && found.size() < limit;
        next = segments.after(lastOf(next))) {
      next.stream().filter(reading -> reading.sequence() > sequence).forEach(found::add);
    }
    open.readings().stream().filter(reading -> reading.sequence() > sequence).forEach(found::add);
    return found.stream().limit(limit).map(time::correct).collect(Collectors.toList());
  }

  synchronized void deliver(long sequence) throws IOException {
    checkOpen();
    if (sequence > delivered) {
      // In memory first: on a full disk the upload has to go on.
      delivered = sequence;
      DurableFiles.replace(
          folder.resolve(DELIVERED), CheckedLine.write(Json.object().put("sequence", sequence)));
    }
  }

  synchronized long delivered() {
    return delivered;
  }

  /** Notes that the cluster's time is so far ahead of the steady clock. */
  synchronized void learnTime(long lead) {
    long now = steady();
    time.learn(now + lead, wall(), now);
  }

  synchronized Optional<Reading> latest(String type) {
    return summary.latest(type).map(time::correct);
  }

  synchronized Set<UUID> activeIds() {
    return new TreeSet<>(summary.activeIds());
  }

  synchronized void mergeRemovals(TelemetrySummary cluster) {
    summary.mergeRemovals(cluster);
  }

  synchronized TelemetryStatus status(long unknownFields, @Nullable String problem) {
    return new TelemetryStatus(
        last, delivered, segments.bytes(), segments.damaged(), unknownFields, problem);
  }

  private void checkOpen() {
    if (isClosed) {
      throw new IllegalStateException("the telemetry log is closed");
    }
  }

  @Override
  public synchronized void close() throws IOException {
    isClosed = true;
    open.close();
  }
}
