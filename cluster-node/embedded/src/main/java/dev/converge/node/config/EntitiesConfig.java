package dev.converge.node.config;

import dev.converge.crdt.internal.InternalApi;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A node's settings for replicated entities. Immutable.
 *
 * @param idleTime the maximum time that an unused entity stays in memory
 * @param maxLive the maximum number of entities in memory; at the limit idle entities are evicted,
 *     and if none is idle, requests for further entities are rejected
 * @param askTimeout the default request timeout, after which the response is 503
 * @param promiseInterval the delay between storing a non-final event and publishing the next
 *     watermark; a shorter interval makes events final sooner but causes more commits
 * @param retention how long the journal keeps rows that are final, held by all replicas and covered
 *     by a snapshot, so that they remain in the history
 * @param archive the directory in which rows are archived before compaction; empty to discard them
 * @param plugins the directory of jars with custom entity types; it does not have to exist
 * @param levels the default consistency levels of HTTP requests, by entity type
 * @param crdtTypes which of the types {@code value}, {@code text}, {@code list}, {@code claim},
 *     {@code ydoc}, {@code lease} and {@code escrow} the node serves
 */
public record EntitiesConfig(
    Duration idleTime,
    int maxLive,
    Duration askTimeout,
    Duration promiseInterval,
    Duration retention,
    Optional<Path> archive,
    Path plugins,
    Map<String, Levels> levels,
    List<String> crdtTypes) {
  @InternalApi
  public static final List<String> CRDT_TYPES =
      List.of("value", "text", "list", "claim", "ydoc", "lease", "escrow");

  /** Makes immutable copies of the collections. */
  public EntitiesConfig {
    levels = Map.copyOf(levels);
    crdtTypes = List.copyOf(crdtTypes);
  }

  /** Creates settings with all built-in CRDT types enabled. */
  public EntitiesConfig(
      Duration idleTime,
      int maxLive,
      Duration askTimeout,
      Duration promiseInterval,
      Duration retention,
      Optional<Path> archive,
      Path plugins,
      Map<String, Levels> levels) {
    this(
        idleTime,
        maxLive,
        askTimeout,
        promiseInterval,
        retention,
        archive,
        plugins,
        levels,
        CRDT_TYPES);
  }

  /**
   * The default consistency levels of one entity type.
   *
   * @param write {@code local}, {@code majority}, {@code final}, a positive number of replicas, or
   *     {@link #OF_TYPE}
   * @param read {@code local}, {@code majority}, {@code linearizable}, {@link #OF_TYPE}, or {@code
   *     session}, which acts as {@code local} for a request without a session token
   */
  public record Levels(String write, String read) {
    /** The level that the type needs: final for a claim, linearizable for such a type, or local. */
    public static final String OF_TYPE = "";

    /** The levels of a type that is not configured. */
    public static final Levels DEFAULT = new Levels(OF_TYPE, OF_TYPE);
  }

  /** The defaults of {@code reference-converge.conf}. */
  public static final EntitiesConfig DEFAULT =
      new EntitiesConfig(
          Duration.ofMinutes(1),
          100_000,
          Duration.ofSeconds(10),
          Duration.ofMillis(75),
          Duration.ofDays(7),
          Optional.empty(),
          Path.of("plugins"),
          Map.of());

  /** Returns a copy with the given plugin directory. */
  public EntitiesConfig withPlugins(Path folder) {
    return new EntitiesConfig(
        idleTime,
        maxLive,
        askTimeout,
        promiseInterval,
        retention,
        archive,
        folder,
        levels,
        crdtTypes);
  }
}
