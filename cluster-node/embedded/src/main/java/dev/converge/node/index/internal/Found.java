package dev.converge.node.index.internal;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.node.index.IndexQuery;
import dev.converge.node.index.internal.KeyRange.Position;
import dev.converge.replica.Partition;
import dev.converge.replica.entity.StateReader;
import java.util.Comparator;
import java.util.Optional;

/** An entry that a query found in the index of one partition. */
record Found(IndexView view, Position entry) {
  /** The present state of an entry's entity. */
  record Present(Object state, JsonNode json) {}

  static Comparator<Found> order(IndexQuery query) {
    return Comparator.comparing(Found::entry, query.selection().order());
  }

  /** Returns the entity's state if that still has the entry's key. Blocks. */
  Optional<Present> present() {
    return present(view.owner().partition(), view.index(), view.query(), entry);
  }

  /** Returns the state of an entry's entity; an entry {@link Position#any} accepts every state. */
  static Optional<Present> present(
      Partition partition, IndexDefinition index, IndexQuery query, Position entry) {
    StateReader states = partition.entities().stateReader();
    try {
      Object state = states.read(index.type(), entry.id(), () -> true).state();
      if (state == null) {
        return Optional.empty();
      }
      JsonNode json = index.json(state);
      return entry.isAny() || index.has(state, json, query, entry)
          ? Optional.of(new Present(state, json))
          : Optional.empty();
    } catch (Throwable e) {
      IndexedType.rethrowUnlessCausedByEntity(e);
      return Optional.empty(); // the index will count it as unreadable
    }
  }
}
