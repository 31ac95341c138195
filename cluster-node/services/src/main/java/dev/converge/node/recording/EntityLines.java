package dev.converge.node.recording;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.converge.crdt.clock.Dot;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.engine.fold.UserCodeException;
import dev.converge.entity.internal.types.Keys;
import dev.converge.node.entity.HostedType;
import dev.converge.node.json.Json;
import dev.converge.node.types.GuardedType;
import dev.converge.pekko.EntityAnswer;
import dev.converge.pekko.PartitionUnavailableException;
import dev.converge.pekko.ReadLevel;
import dev.converge.pekko.SessionToken;
import dev.converge.replica.Partition;
import dev.converge.replica.Partitions;
import dev.converge.replica.journal.JournalDatabase;
import dev.converge.replica.journal.JournalException;
import dev.converge.replica.journal.history.StoredSnapshot;
import dev.converge.replica.threads.Failures;
import dev.converge.replica.wire.LogEntry;
import dev.converge.replica.wire.LogRow;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ExecutionException;

/** Writes the lines of a recording that describe an entity of a local partition. Thread-safe. */
sealed class EntityLines permits RegionEntityLines {
  static final Duration READ_LIMIT = Duration.ofSeconds(10);
  private static final int PAGE = 500;

  /** Whether each entity names its replica, because they have no common one. */
  final boolean namesReplicas;

  private final Partitions partitions;
  private final Map<String, HostedType<?, ?, ?>> types = new HashMap<>();

  EntityLines(Partitions partitions, Collection<HostedType<?, ?, ?>> types, boolean namesReplicas) {
    this.partitions = partitions;
    this.namesReplicas = namesReplicas;
    types.forEach(type -> this.types.put(type.type().name(), type));
  }

  final boolean isServed(String key) {
    return types.containsKey(Keys.typeOf(key));
  }

  /** Writes the lines of an entity whose type {@linkplain #isServed is served}. Blocks. */
  void write(String key, OutputStream out) throws IOException, InterruptedException {
    write(Objects.requireNonNull(types.get(Keys.typeOf(key))), Keys.idOf(key), out);
  }

  /** Writes the events of an entity that are in its present state, then that state. */
  private <S> void write(HostedType<?, ?, S> type, String id, OutputStream out)
      throws IOException, InterruptedException {
    ObjectNode last = Json.object().put("type", type.type().name()).put("id", id);
    try {
      Partition partition = partitions.of(id);
      JournalDatabase journal = partition.database();
      if (namesReplicas) {
        last.put("replica", journal.self().toString());
      }
      String key = type.type().key(id);
      // Read before the state, so that it covers no event which that lacks.
      List<StoredSnapshot> checkpoints = journal.checkpoints(key);
      EntityAnswer<S> now =
          partition
              .entities()
              .get(type.type(), id)
              .get(ReadLevel.local(), READ_LIMIT)
              .toCompletableFuture()
              .get();
      events(journal, key, now.version(), out);
      if (!checkpoints.isEmpty()) {
        last.put("checkpoint", checkpoints.getLast().bytes());
      }
      last.put("version", SessionToken.of(now.version()).text())
          .set("state", GuardedType.of(type).state(now.state()));
    } catch (ExecutionException
        | IllegalArgumentException
        | JournalException
        | PartitionUnavailableException
        | UserCodeException e) {
      last.put("unreadable", String.valueOf(Failures.cause(e).getMessage()));
    }
    Recorder.line(out, last);
  }

  private static void events(
      JournalDatabase journal, String key, VersionVector version, OutputStream out)
      throws IOException {
    long position = 0;
    VersionVector sent = VersionVector.empty();
    while (!sent.covers(version)) {
      List<LogRow> page = journal.entityRows(key, position, PAGE);
      if (page.isEmpty()) {
        return;
      }
      for (LogRow row : page) {
        position = row.position();
        if (row.entry() instanceof LogEntry.Event event && version.contains(event.record().dot())) {
          Dot dot = event.record().dot();
          sent = sent.with(dot.replica(), dot.sequence());
          Recorder.line(out, Json.object().put("lsn", row.lsn()).put("event", event.encoded()));
        }
      }
    }
  }
}
