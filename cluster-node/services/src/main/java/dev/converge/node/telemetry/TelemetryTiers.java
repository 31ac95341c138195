package dev.converge.node.telemetry;

import dev.converge.entity.internal.telemetry.ReadingMigrator;
import dev.converge.node.config.TelemetryConfig;
import dev.converge.replica.logging.Loggers;
import dev.converge.telemetry.ReadingSchemas;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.slf4j.Logger;

/**
 * The movement of readings from the journal to files, and out of them. Every node archives from its
 * own journal, so that each can answer a query alone. Blocks; thread-safe.
 */
final class TelemetryTiers {
  private static final Logger LOG = Loggers.of(TelemetryTiers.class);

  private final HotSegments.Journal journal;
  private final Path root;
  private final TelemetryConfig config;
  private final ReadingMigrator migrator;
  private final LongSupplier wallMillis;
  private final Set<Pin> pins = ConcurrentHashMap.newKeySet();

  /**
   * An open query. It is stale once the manifest has moved on: its rows must stay in the journal
   * then.
   */
  private record Pin(String device, AtomicBoolean isStale) {}

  TelemetryTiers(
      HotSegments.Journal journal,
      Path root,
      TelemetryConfig config,
      ReadingSchemas schemas,
      LongSupplier wallMillis) {
    this.journal = journal;
    this.root = root;
    this.config = config;
    this.migrator = new ReadingMigrator(schemas, LOG::warn);
    this.wallMillis = wallMillis;
  }

  ReadingCursor open(TelemetryQuery query) throws IOException {
    Pin pin = new Pin(query.device(), new AtomicBoolean());
    pins.add(pin);
    try {
      return new ReadingCursor(
          query,
          cold(query.device()),
          journal,
          forgottenBefore(),
          migrator,
          () -> pins.remove(pin));
    } catch (IOException | RuntimeException e) {
      pins.remove(pin);
      throw e;
    }
  }

  /**
   * Archives the segments that are old enough or not after a position, and forgets old files.
   *
   * @return whether the journal may drop the rows up to the position
   */
  synchronized boolean archive(String device, long position) throws IOException {
    ColdDirectory cold = cold(device);
    Manifest manifest = cold.manifest();
    cold.forget(manifest, forgottenBefore());
    BaseSnapshot.markMissing(journal, device, manifest); // before later files hide it
    HotSegments hot = new HotSegments(journal, device, manifest);
    long hotSince = wallMillis.getAsLong() - config.hot().toMillis();
    while (hot.hasNext() && (hot.nextPosition() <= position || hot.nextReceived() <= hotSince)) {
      if (Thread.currentThread().isInterrupted()) {
        return false;
      }
      cold.archive(manifest, hot);
      pinsOf(device).forEach(pin -> pin.isStale().set(true));
    }
    return pinsOf(device).noneMatch(pin -> pin.isStale().get());
  }

  ColdDirectory cold(String device) {
    return new ColdDirectory(root, device);
  }

  /** Returns whether the journal and the files of a manifest have all readings that are kept. */
  boolean isComplete(String device, Manifest manifest) {
    BaseSnapshot.markMissing(journal, device, manifest);
    return manifest.missingUntil <= forgottenBefore();
  }

  /** Returns whether the files of a peer's manifest would leave nothing missing. */
  boolean canTake(String device, Manifest theirs) throws IOException {
    Manifest own = cold(device).manifest();
    theirs.files.removeIf(file -> file.received() < forgottenBefore());
    return isComplete(device, theirs)
        && own.times.keySet().stream()
            .allMatch(origin -> theirs.dots.containsKey(origin) || theirs.reaches(own, origin));
  }

  /** Replaces a device's files with copies, unless compaction has overtaken those. */
  synchronized boolean take(String device, Manifest copies) throws IOException {
    if (!canTake(device, copies)) {
      return false;
    }
    cold(device).install(copies);
    pinsOf(device).forEach(pin -> pin.isStale().set(true));
    return true;
  }

  synchronized void erase(String device) throws IOException {
    cold(device).erase();
  }

  private Stream<Pin> pinsOf(String device) {
    return pins.stream().filter(pin -> pin.device().equals(device));
  }

  private long forgottenBefore() {
    return forgottenBefore(config, wallMillis);
  }

  static long forgottenBefore(TelemetryConfig config, LongSupplier wallMillis) {
    return config.forget().isZero()
        ? 0
        : Math.max(0, wallMillis.getAsLong() - config.forget().toMillis());
  }
}
