package dev.converge.entity.internal.builtin;

import dev.converge.crdt.persistent.PersistentMap;
import dev.converge.engine.fold.EventContext;
import dev.converge.entity.internal.builtin.YDocType.Add;
import dev.converge.entity.internal.builtin.YDocType.Chunk;
import dev.converge.entity.internal.builtin.YDocType.State;
import dev.converge.entity.internal.types.DeltaEntity;
import dev.converge.entity.internal.value.BuiltInCode;
import dev.converge.pekko.Effect;
import dev.converge.pekko.ReplicatedEntity;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * The behaviour of {@link YDocType}. A replaced chunk leaves no tombstone: if it is added again, it
 * only repeats updates that a snapshot has, and the next snapshot replaces it.
 */
final class YDoc extends ReplicatedEntity<Add, Add, State> implements DeltaEntity, BuiltInCode {
  static final long MAX_CHARACTERS = 8 << 20;

  /** A full document must still have room for the snapshots that shrink it. */
  private static final long MAX_WHILE_COMPACTING = 3 * MAX_CHARACTERS;

  @Override
  public State emptyState() {
    return new State(PersistentMap.empty());
  }

  @Override
  public Effect<Add> onCommand(State state, Add add) {
    Chunk known = state.chunks().get(add.id());
    if (known != null) {
      String stored = known.present().get(add.piece());
      if (known.pieces() != add.pieces() || (stored != null && !stored.equals(add.bytes()))) {
        return Effect.refuse(
            "id-taken",
            "the chunk '" + add.id() + "' exists with other content; give each chunk a new id");
      }
      if (stored != null) {
        return Effect.none();
      }
    }
    // The first piece stands for all, so that a chunk that is too large leaves no pieces behind.
    long size = (long) add.bytes().length() * (known == null ? add.pieces() : 1);
    for (Map.Entry<String, Chunk> chunk : state.chunks()) {
      size += chunk.getKey().length() + characters(chunk.getValue());
    }
    boolean isNewContent = known == null && add.replaces().isEmpty();
    return size > (isNewContent ? MAX_CHARACTERS : MAX_WHILE_COMPACTING)
        ? Effect.refuse(
            "a ydoc is limited to "
                + MAX_CHARACTERS
                + " characters of Base64; store images as attachments, or split the document")
        : Effect.persist(add);
  }

  private static long characters(Chunk chunk) {
    long size = 5L * chunk.pieces(); // a missing piece is shown as "null,"
    for (String piece : chunk.present().values()) {
      size += piece.length();
    }
    for (String id : chunk.replaces()) {
      size += id.length();
    }
    return size;
  }

  @Override
  public State onEvent(State state, Add add, EventContext context) {
    PersistentMap<String, Chunk> chunks = state.chunks();
    Chunk known = chunks.get(add.id());
    if (known == null) {
      known = new Chunk(add.pieces(), Map.of(), Set.of());
    } else if (known.pieces() != add.pieces() || known.present().containsKey(add.piece())) {
      return state;
    }
    Map<Integer, String> present = new HashMap<>(known.present());
    present.put(add.piece(), add.bytes());
    Set<String> replaces = new HashSet<>(known.replaces());
    replaces.addAll(add.replaces());
    if (present.size() == add.pieces()) {
      for (String id : replaces) {
        chunks = chunks.remove(id);
      }
      replaces.clear();
    }
    return new State(chunks.put(add.id(), new Chunk(add.pieces(), present, replaces)));
  }

  @Override
  public boolean usesContext() {
    return false;
  }
}
