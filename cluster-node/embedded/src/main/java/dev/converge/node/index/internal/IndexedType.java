package dev.converge.node.index.internal;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import dev.converge.engine.internal.fold.UserCode;
import dev.converge.node.json.Json;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.EntityUnavailableException;
import dev.converge.replica.entity.StateReader.Reading;
import dev.converge.replica.journal.JournalException;
import dev.converge.replica.logging.Loggers;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** The indexes of one entity type, which share one reading of each state. Thread-safe. */
public final class IndexedType {
  private static final Logger LOG = Loggers.of(IndexedType.class);

  /** Larger states are not copied into the file; a query folds them instead. */
  private static final int MAX_COPY_BYTES = 4 << 10;

  private static final long WARNING_NANOS = TimeUnit.MINUTES.toNanos(1);
  private static final int MAX_WARNINGS = 100;

  private final List<IndexDefinition> indexes;
  private final @Nullable IndexDefinition anyDeclared;

  // Guarded by this.
  private long warnedSince = System.nanoTime() - WARNING_NANOS;
  private int warnings;

  /** Groups at least one index, all of the same type. */
  public IndexedType(List<IndexDefinition> indexes) {
    this.indexes = List.copyOf(indexes);
    this.anyDeclared = indexes.stream().filter(IndexDefinition::isDeclared).findAny().orElse(null);
  }

  EntityType<?, ?, ?> type() {
    return indexes.get(0).type();
  }

  String name() {
    return type().name();
  }

  List<IndexDefinition> indexes() {
    return indexes;
  }

  /** Returns no entries, for an entity that is erased or has no state. */
  public EntityEntries none(String id, boolean isErased) {
    return everywhere(id, List.of(), isErased);
  }

  private EntityEntries everywhere(String id, List<byte[]> keys, boolean isErased) {
    return new EntityEntries(id, Collections.nCopies(indexes.size(), keys), null, isErased);
  }

  /** Returns an entity's entries, or markers where its data or its type's code fails. */
  public EntityEntries entries(String id, Supplier<Reading<?>> source) {
    try {
      Reading<?> reading = source.get();
      Object state = reading.state();
      if (state == null) {
        return reading.isComplete()
            ? none(id, false)
            : everywhere(id, List.of(EntityEntries.INCOMPLETE), false);
      }
      return entriesOf(id, state, reading);
    } catch (Throwable e) {
      rethrowUnlessCausedByEntity(e);
      warn(id, "its indexes", e);
      return everywhere(id, List.of(EntityEntries.UNREADABLE), false);
    }
  }

  private EntityEntries entriesOf(String id, Object state, Reading<?> reading) {
    JsonNode json = anyDeclared == null ? MissingNode.getInstance() : anyDeclared.json(state);
    List<List<byte[]>> all = new ArrayList<>(indexes.size());
    for (IndexDefinition index : indexes) {
      List<byte[]> keys = keys(index, id, state, json, reading.lastMillis());
      if (!reading.isComplete()) {
        keys = new ArrayList<>(keys);
        keys.add(EntityEntries.INCOMPLETE);
      }
      all.add(keys);
    }
    if (anyDeclared == null) {
      return new EntityEntries(id, all, null, false);
    }
    byte[] copy = Json.show(json); // responses include these bytes unchanged
    return new EntityEntries(id, all, copy.length > MAX_COPY_BYTES ? null : copy, false);
  }

  private List<byte[]> keys(
      IndexDefinition index, String id, Object state, JsonNode json, long lastMillis) {
    try {
      return index.keys(state, json, lastMillis);
    } catch (Throwable e) {
      UserCode.rethrowIfFatal(e);
      warn(id, "index '" + index.name() + "'", e);
      return List.of(EntityEntries.UNREADABLE);
    }
  }

  /** Rethrows the failures of the journal, of the JVM and of a closing partition. */
  static void rethrowUnlessCausedByEntity(Throwable failure) {
    UserCode.rethrowIfFatal(failure);
    if (failure instanceof CancellationException cancelled) {
      throw cancelled;
    }
    if (failure instanceof EntityUnavailableException unavailable
        && unavailable.getCause() instanceof JournalException) {
      throw unavailable;
    }
  }

  private synchronized void warn(String id, String where, Throwable cause) {
    long now = System.nanoTime();
    if (now - warnedSince >= WARNING_NANOS) {
      warnedSince = now;
      warnings = 0;
    }
    if (warnings < MAX_WARNINGS) {
      warnings++;
      LOG.warn(
          "{}/{} is omitted from {} until its next event, a repair or a restart: {}{}",
          name(),
          id,
          where,
          cause.toString(),
          warnings == MAX_WARNINGS
              ? ". Further entities of this type are not logged for a minute"
              : "");
    }
  }
}
