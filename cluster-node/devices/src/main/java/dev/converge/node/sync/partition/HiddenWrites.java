package dev.converge.node.sync.partition;

import dev.converge.crdt.clock.Dot;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.edge.protocol.WriteName;
import dev.converge.engine.event.OriginId;
import dev.converge.entity.internal.types.EventRecord;
import dev.converge.replica.journal.ReplicaLog;
import dev.converge.replica.wire.LogRow;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;

/**
 * Finds the writes that the author of an ancestor's deletion cannot have seen. Contexts do not span
 * entities, so it goes by the rows that the deleting node had, and by the times.
 */
final class HiddenWrites {
  private HiddenWrites() {}

  private record Deletion(EventRecord event, VersionVector held) {
    boolean mayHaveSeen(LogRow row, EventRecord write) {
      // A device sees its own writes before it sends them.
      boolean isOwn = Objects.equals(UnseenWrites.deviceOf(event), UnseenWrites.deviceOf(write));
      return held.get(row.origin()) >= row.lsn()
          && (isOwn || madeAt(event) >= write.time().millis());
    }
  }

  /** Returns those writes of a device to an entity. Blocks. */
  static List<WriteName> of(
      ReplicaLog log, LossQuery query, String key, String ancestor, Set<Dot> deletions) {
    List<Deletion> found = new ArrayList<>();
    UnseenWrites.read(
        log,
        ancestor,
        (row, event) -> {
          if (deletions.contains(event.dot())) {
            found.add(new Deletion(event, log.heldAt(row)));
          }
        });
    if (found.isEmpty()) {
      throw new IllegalStateException("the deletion of " + ancestor + " is purged or compacted");
    }
    List<WriteName> hidden = new ArrayList<>();
    UnseenWrites.read(
        log,
        key,
        (row, event) -> {
          OriginId id = event.originId() == null ? null : new OriginId(event.originId());
          WriteName name = WriteFates.nameOf(query, id, event.fields().author());
          if (name != null && found.stream().noneMatch(it -> it.mayHaveSeen(row, event))) {
            hidden.add(name);
          }
        });
    return hidden;
  }

  private static long madeAt(EventRecord event) {
    return Objects.requireNonNullElse(
        event.fields().attribution().deviceTime(), event.time().millis());
  }
}
