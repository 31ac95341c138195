package dev.converge.entity.internal;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.converge.entity.internal.TypeCodecs.CborStateCodec;
import dev.converge.entity.internal.types.WireException;
import dev.converge.pekko.StateCodec;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;

/**
 * A state codec whose version is its type's revision, and which migrates older states.
 *
 * @param plain the codec that the type was given
 * @param migrations by the revision that each starts from
 */
public record RevisedStates<S>(
    StateCodec<S> plain, int version, Map<Integer, UnaryOperator<ObjectNode>> migrations)
    implements StateCodec<S> {

  /** Returns {@code codec} under the revision and migrations that a type declares. */
  public static <S> StateCodec<S> of(
      String type, StateCodec<S> codec, TypeOptions<?, ?, S> options) {
    StateCodec<S> plain = plain(codec);
    if (!options.migrations().isEmpty() && !(plain instanceof CborStateCodec)) {
      throw new IllegalArgumentException(
          "entity type '"
              + type
              + "' has a custom StateCodec, so migrateState cannot read its states; convert them"
              + " in StateCodec.decode(bytes, version)");
    }
    if (options.revision() == 0) {
      return codec;
    }
    if (options.revision() < plain.version()) {
      throw new IllegalArgumentException(
          "the revision of entity type '"
              + type
              + "' must be at least the version of its StateCodec, "
              + plain.version());
    }
    return new RevisedStates<>(plain, options.revision(), options.migrations());
  }

  /** Returns the codec that a type was given. */
  static <S> StateCodec<S> plain(StateCodec<S> codec) {
    return codec instanceof RevisedStates<S> revised ? revised.plain : codec;
  }

  @Override
  public byte[] encode(S state) {
    return plain.encode(state);
  }

  @Override
  public S decode(byte[] bytes) {
    return plain.decode(bytes);
  }

  @Override
  public S decode(byte[] bytes, int from) {
    if (plain instanceof CborStateCodec || from > version) {
      return plain.decode(migrated(bytes, from));
    }
    return plain.decode(bytes, Math.min(from, plain.version()));
  }

  /** Returns the oldest revision from which the migrations lead to this one. */
  int oldestMigrated() {
    int oldest = version;
    while (migrations.containsKey(oldest - 1)) {
      oldest--;
    }
    return oldest;
  }

  /** Brings the CBOR of a state from an older revision to this one. */
  byte[] migrated(byte[] bytes, int from) {
    if (from > version) {
      throw StoredStates.newer(from, version);
    }
    if (from == version || !(plain instanceof CborStateCodec<S> cbor)) {
      return bytes;
    }
    if (from < oldestMigrated()) {
      throw new WireException(
          "the state has revision "
              + from
              + " and the type lacks migrateState("
              + (oldestMigrated() - 1)
              + ", json -> ...); add it, with json -> json if the stored state is still valid",
          null);
    }
    List<UnaryOperator<ObjectNode>> steps = new ArrayList<>();
    for (int step = from; step < version; step++) {
      steps.add(migrations.get(step));
    }
    return cbor.migrated(bytes, steps);
  }
}
