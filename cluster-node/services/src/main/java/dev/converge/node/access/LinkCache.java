package dev.converge.node.access;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.node.security.access.Chain.Link;
import dev.converge.pekko.ReadLevel;
import dev.converge.pekko.SessionToken;
import dev.converge.replica.entity.StateReader;
import dev.converge.replica.wire.LogEntry;
import dev.converge.replica.wire.LogRow;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The links of one partition's recently used ancestors, so that a read costs about the same at any
 * depth. An entry is used only if every row in the journal has had the chance to remove it.
 * Thread-safe; nothing blocks.
 */
final class LinkCache implements StateReader.Observer {
  private final Supplier<VersionVector> held;
  private final Cache<String, Entry> links;
  private volatile VersionVector reported = VersionVector.empty();

  /**
   * Creates an empty cache.
   *
   * @param held returns the journal's present log positions
   */
  LinkCache(Supplier<VersionVector> held, long maxBytes) {
    this.held = held;
    this.links =
        Caffeine.newBuilder()
            .executor(Runnable::run)
            .maximumWeight(maxBytes)
            .<String, Entry>weigher((_, entry) -> entry.bytes())
            .build();
  }

  /** Has an identity, so that a slow read can tell whether a row has removed its placeholder. */
  private static final class Entry {
    private final @Nullable Link link;

    Entry(@Nullable Link link) {
      this.link = link;
    }

    int bytes() {
      Set<String> readers = link == null ? null : link.readers();
      return 500
          + (readers == null ? 0 : readers.stream().mapToInt(it -> 50 + 2 * it.length()).sum());
    }
  }

  /** See {@link dev.converge.node.security.access.TreeIndex#link}. */
  CompletionStage<Link> get(String key, Function<ReadLevel, CompletionStage<Link>> read) {
    VersionVector rows = held.get();
    boolean isCurrent = reported.covers(rows);
    Entry found = links.get(key, _ -> new Entry(null));
    if (isCurrent && found.link != null) {
      return CompletableFuture.completedFuture(found.link);
    }
    // The positions are read again, because a row before the placeholder could not remove it.
    return read.apply(ReadLevel.session(SessionToken.of(held.get())))
        .thenApply(link -> {
          links.asMap().replace(key, found, new Entry(link));
          return link;
        });
  }

  synchronized void committed(List<LogRow> rows) {
    VersionVector reached = reported;
    for (LogRow row : rows) {
      long last = reached.get(row.origin());
      if (row.lsn() > last + 1) {
        links.invalidateAll();
      } else if (row.entry() instanceof LogEntry.Event event) {
        links.invalidate(event.key());
      }
      reached = reached.with(row.origin(), Math.max(last, row.lsn()));
    }
    reported = reached;
  }

  @Override
  public void stored(String key, StateReader.Reading<?> reading, long position, long bytes) {}

  @Override
  public void repaired(String key) {
    links.invalidate(key);
  }

  @Override
  public synchronized void replaced() {
    VersionVector rows = held.get();
    links.invalidateAll();
    reported = rows;
  }
}
