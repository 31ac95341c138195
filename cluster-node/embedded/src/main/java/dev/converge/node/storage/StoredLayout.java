package dev.converge.node.storage;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.converge.node.config.NodeConfig;
import dev.converge.node.json.BadInputException;
import dev.converge.node.json.Json;
import dev.converge.node.lifecycle.StartupException;
import dev.converge.replica.journal.JournalException;
import dev.converge.replica.partition.PartitionId;
import dev.converge.replica.partition.PartitionLayout;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * The partition layout of a node's data. With another layout, a node would look for its entities in
 * the wrong partitions. A single partition stores none, because it holds every key.
 */
public final class StoredLayout {
  private static final int VERSION = 1;
  private static final String RESTORING = "restoring";

  private StoredLayout() {}

  /**
   * Checks that the data has this layout, or records it if there is no data. Call it while holding
   * the data directory's lock, before opening a partition.
   *
   * @throws StartupException if the data has another layout; nothing is changed then
   * @throws JournalException if the layout cannot be read or written
   */
  public static void require(NodeConfig config, PartitionLayout layout) throws StartupException {
    if (NodeStorage.isAtServer(config) && !Placement.read(NodeStorage.server(config)).isPlain()) {
      throw new StartupException(config.name() + " cannot start: " + belongsToRegion(config));
    }
    check(config, layout, /* isRestoring= */ false);
  }

  static String belongsToRegion(NodeConfig config) {
    return ("the data in %s belongs to a region; set converge.region.name, or restore a backup of"
            + " the region into an empty database")
        .formatted(NodeStorage.shown(config));
  }

  /** Works like {@link #require} for a region, under its {@link RegionLock}. */
  static void requireOfRegion(NodeConfig config, PartitionLayout layout) throws StartupException {
    check(config, layout, /* isRestoring= */ false);
  }

  /** Works like {@link #require}, but a layout that it records {@link #isRestoring}. */
  static void requireForRestore(NodeConfig config, PartitionLayout layout) throws StartupException {
    check(config, layout, /* isRestoring= */ true);
  }

  /** Returns whether a restore has recorded the layout, and has yet to set its mark. */
  static boolean isRestoring(NodeConfig config) {
    return LayoutLocation.of(config)
        .read()
        .filter(bytes -> Json.read(bytes).path(RESTORING).asBoolean())
        .isPresent();
  }

  /** Records that the {@link RestoreMark} is set. */
  static void clearRestoring(NodeConfig config, PartitionLayout layout) {
    LayoutLocation.of(config).replace(encode(layout, /* isRestoring= */ false));
  }

  private static void check(NodeConfig config, PartitionLayout layout, boolean isRestoring)
      throws StartupException {
    LayoutLocation location = LayoutLocation.of(config);
    Optional<PartitionLayout> stored = read(location);
    if (stored.isPresent() && !stored.get().equals(layout)) {
      throw differs(config, layout, stored.get());
    }
    if (!layout.isPartitioned()) {
      return;
    }
    boolean hasRoot = location.hasJournal(PartitionId.WHOLE);
    if (stored.isEmpty()) {
      if (IntStream.range(0, layout.count()).mapToObj(layout::id).anyMatch(location::hasJournal)) {
        throw new StartupException(
            "%s cannot start: it has partitions, but %s is missing; copy it from another node"
                .formatted(config.name(), location.shown()));
      }
      if (hasRoot) {
        throw differs(config, layout, PartitionLayout.SINGLE);
      }
      location.create(layout, encode(layout, isRestoring));
    }
    if (!hasRoot) {
      NodeStorage.openRoot(config).close();
    }
  }

  /**
   * Returns the layout of partitioned data; empty for a single partition or no data. Changes
   * nothing.
   *
   * @throws JournalException if the layout cannot be read
   */
  public static Optional<PartitionLayout> read(NodeConfig config) {
    return read(LayoutLocation.of(config));
  }

  private static Optional<PartitionLayout> read(LayoutLocation location) {
    return location.read().map(bytes -> decode(bytes, location));
  }

  static StartupException differs(
      NodeConfig config, PartitionLayout configured, PartitionLayout stored) {
    boolean isCount = configured.count() != stored.count();
    String key = isCount ? "count" : "key-segments";
    int wanted = isCount ? configured.count() : configured.keySegments();
    int found = isCount ? stored.count() : stored.keySegments();
    return new StartupException(
        config.name()
            + " cannot start: converge.partitions.%s is %s, but".formatted(key, wanted)
            + " the data in %s was written with %s.".formatted(NodeStorage.shown(config), found)
            + " Existing data cannot be repartitioned: set it to %s, or use".formatted(found)
            + " an empty directory or database. Nothing was changed."
            + (isCount && wanted > found
                ? " To split the data, see converge restore-from --partitions."
                : ""));
  }

  private static byte[] encode(PartitionLayout layout, boolean isRestoring) {
    ObjectNode json =
        Json.object()
            .put("version", VERSION)
            .put("count", layout.count())
            .put("keySegments", layout.keySegments());
    return Json.write(isRestoring ? json.put(RESTORING, true) : json);
  }

  private static PartitionLayout decode(byte[] bytes, LayoutLocation location) {
    try {
      JsonNode json = Json.read(bytes);
      if (json.path("version").asInt() > VERSION) {
        throw new JournalException(
            location.shown() + " has an unknown format version; run a newer version", null);
      }
      return new PartitionLayout(json.path("count").asInt(), json.path("keySegments").asInt());
    } catch (BadInputException | IllegalArgumentException e) {
      throw new JournalException(location.shown() + " is damaged; copy it from another node", e);
    }
  }
}
