package dev.converge.node.telemetry;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.converge.entity.internal.telemetry.ReadingMigrator;
import dev.converge.node.json.Json;
import dev.converge.telemetry.Reading;
import java.io.BufferedReader;
import java.io.Closeable;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The result of a query, page by page: cold files first, then the journal. Blocks; not thread-safe.
 */
public final class ReadingCursor implements Closeable {
  private static final int PAGE_CHARS = 256 << 10;

  private final TelemetryQuery query;
  private final ColdDirectory cold;
  private final Iterator<Manifest.ColdFile> files;
  private final HotSegments hot;
  private final long forgottenBefore;
  private final ReadingMigrator migrator;
  private final Runnable release;
  private @Nullable BufferedReader file;
  private long found;

  ReadingCursor(
      TelemetryQuery query,
      ColdDirectory cold,
      HotSegments.Journal journal,
      long forgottenBefore,
      ReadingMigrator migrator,
      Runnable release)
      throws IOException {
    Manifest manifest = cold.manifest();
    BaseSnapshot.markMissing(journal, query.device(), manifest);
    if (manifest.missingUntil > forgottenBefore && manifest.missingUntil >= query.from()) {
      throw new IOException(
          "it lacks readings of %s that arrived up to %s. It copies them as soon as it reaches a node that has them; until then, pass a later 'from'"
              .formatted(query.device(), Instant.ofEpochMilli(manifest.missingUntil)));
    }
    this.query = query;
    this.cold = cold;
    this.files =
        manifest.files.stream()
            .filter(one ->
                one.received() >= forgottenBefore && query.overlaps(one.earliest(), one.latest()))
            .iterator();
    this.hot = new HotSegments(journal, query.device(), manifest);
    this.forgottenBefore = forgottenBefore;
    this.migrator = migrator;
    this.release = release;
  }

  /** Reads a bounded part and returns its matches, which may be none; empty at the end. */
  public Optional<List<ObjectNode>> next() throws IOException {
    if (found >= query.limit()) {
      return Optional.empty();
    }
    if (file == null && files.hasNext()) {
      file = cold.open(files.next());
    }
    if (file == null && !hot.hasNext()) {
      return Optional.empty();
    }
    List<ReceivedReading> read = file == null ? hot.next() : lines(file);
    List<ObjectNode> page =
        read.stream()
            .filter(one -> one.received() >= forgottenBefore && query.matches(one.reading()))
            .limit(query.limit() - found)
            .map(this::shown)
            .toList();
    found += page.size();
    return Optional.of(page);
  }

  private List<ReceivedReading> lines(BufferedReader from) throws IOException {
    List<ReceivedReading> read = new ArrayList<>();
    int chars = 0;
    while (chars < PAGE_CHARS) {
      String line = from.readLine();
      if (line == null) {
        from.close();
        file = null;
        break;
      }
      chars += line.length();
      read.add(ReceivedReading.of(Json.readByValue(line.getBytes(StandardCharsets.UTF_8))));
    }
    return read;
  }

  private ObjectNode shown(ReceivedReading one) {
    Reading migrated = migrator.migrate(one.reading());
    ObjectNode json = new ReceivedReading(migrated, one.received()).json();
    int unknown = migrator.unknownFields(migrated);
    return unknown == 0 ? json : json.put("unknownFields", unknown);
  }

  @Override
  public void close() throws IOException {
    release.run();
    if (file != null) {
      file.close();
    }
  }
}
