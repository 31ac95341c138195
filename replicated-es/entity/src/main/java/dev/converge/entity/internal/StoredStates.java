package dev.converge.entity.internal;

import dev.converge.crdt.internal.Backports;
import dev.converge.entity.internal.TypeCodecs.CborEventCodec;
import dev.converge.entity.internal.TypeCodecs.CborStateCodec;
import dev.converge.entity.internal.TypeCodecs.EntityClasses;
import dev.converge.entity.internal.codec.CborStates;
import dev.converge.entity.internal.types.TypeGraph;
import dev.converge.entity.internal.types.WireException;
import dev.converge.entity.internal.value.BuiltInCode;
import dev.converge.entity.internal.value.Copies;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.StateCodec;
import java.lang.reflect.Field;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Supplier;

/**
 * The ways to read a stored state: {@linkplain #current as the deployed code wrote it}, {@linkplain
 * #converting converted} from what older code wrote, or, on devices only, {@linkplain
 * #ignoringUnknown in part}. For the project's own modules.
 */
public final class StoredStates {
  private StoredStates() {}

  /** Returns a codec that reads only states with this revision and these components. */
  public static <S> StateCodec<S> current(StateCodec<S> codec) {
    return reading(
        codec,
        (bytes, version) -> {
          if (version != codec.version()) {
            throw new WireException(
                "the state has revision "
                    + version
                    + ", but this node runs revision "
                    + codec.version(),
                null);
          }
          return RevisedStates.plain(codec) instanceof CborStateCodec<S> cbor
              ? cbor.decodeUnchanged(bytes)
              : codec.decode(bytes, version);
        });
  }

  /**
   * Returns a codec that migrates states of older revisions, and takes new components from the
   * empty state. It fails rather than drop a stored value or invent one.
   */
  public static <S> StateCodec<S> converting(StateCodec<S> codec, Supplier<S> emptyState) {
    return reading(
        codec,
        (bytes, version) -> {
          if (!(RevisedStates.plain(codec) instanceof CborStateCodec<S> cbor)) {
            return codec.decode(bytes, version);
          }
          if (version > codec.version()) {
            throw newer(version, codec.version());
          }
          return cbor.decodeWithNewComponents(
              codec instanceof RevisedStates<S> revised ? revised.migrated(bytes, version) : bytes,
              emptyState.get());
        });
  }

  /**
   * Returns a codec that reads states of any revision and drops the components that it does not
   * know. Only devices may use it: they display the result and never store it.
   */
  public static <S> StateCodec<S> ignoringUnknown(StateCodec<S> codec) {
    StateCodec<S> plain = RevisedStates.plain(codec);
    return reading(
        codec,
        (bytes, version) ->
            plain instanceof CborStateCodec<S> cbor
                ? cbor.decodeIgnoringUnknown(bytes)
                : plain.decode(bytes, version));
  }

  /** Returns the fields of a type's state that have no getter, as "Class.field". */
  public static List<String> fieldsWithoutGetter(EntityType<?, ?, ?> type) {
    return names(graphOf(type).privateFields());
  }

  private static TypeGraph graphOf(EntityType<?, ?, ?> type) {
    return TypeGraph.of(
        CborStates.MAPPER,
        EntityClasses.of(type).states(),
        TypeGraph.Use.DATA,
        TypeCodecs.settingsOf(type));
  }

  static String privateFields(CborStates<?> codec) {
    return String.join(", ", names(codec.privateFields()));
  }

  private static List<String> names(Set<Field> fields) {
    return Backports.listOf(
        fields.stream()
            .map(field -> field.getDeclaringClass().getSimpleName() + "." + field.getName())
            .sorted());
  }

  /** Returns the oldest revision whose states are known to be readable without trying. */
  public static int oldestMigrated(StateCodec<?> codec) {
    return codec instanceof RevisedStates<?> revised ? revised.oldestMigrated() : codec.version();
  }

  /** Returns bytes that are the same for equal states at every node, to be hashed. */
  public static <S> byte[] canonical(StateCodec<S> codec, S state) {
    return RevisedStates.plain(codec) instanceof CborStateCodec<S> cbor
        ? cbor.canonical(state)
        : codec.encode(state);
  }

  /**
   * Returns the {@link StateHash#codecVersion} of {@link #canonical}. It is negative if earlier
   * releases hash other bytes, so that their nodes do not compare the two.
   */
  public static int hashVersion(StateCodec<?> codec) {
    return RevisedStates.plain(codec) instanceof CborStateCodec<?> cbor && !cbor.hasPlainHash()
        ? -codec.version()
        : codec.version();
  }

  /** Describes the components of a type's events and state, to compare them between nodes. */
  public static String fingerprints(EntityType<?, ?, ?> type) {
    String events =
        (type.events() instanceof MigratingCodec<?> it ? it.plain : type.events())
                instanceof CborEventCodec<?> cbor
            ? ", events " + cbor.fingerprint()
            : "";
    StateCodec<?> states = type.states();
    if (states == null) {
      return events + ", no checkpoints";
    }
    return RevisedStates.plain(states) instanceof CborStateCodec<?> cbor
        ? events + ", state " + cbor.fingerprint()
        : events;
  }

  /**
   * Returns a string that changes with the components of a type's state, which needs no new
   * revision. It is empty for a custom codec, whose version covers that, and for unknown classes.
   */
  public static String stateFingerprint(EntityType<?, ?, ?> type) {
    StateCodec<?> states = type.states();
    if (states != null) {
      return RevisedStates.plain(states) instanceof CborStateCodec<?> cbor
          ? cbor.fingerprint() + privateFields(cbor)
          : "";
    }
    try {
      return graphOf(type).fingerprint();
    } catch (RuntimeException e) {
      return ""; // a state that is never stored need not be of classes that can be described
    }
  }

  /**
   * Returns whether a stored state of the present revision has a value that {@code state} does not.
   * Components that only {@code state} has do not count, nor does a state that cannot be read.
   */
  public static <S> boolean contradicts(StateCodec<S> codec, byte[] stored, S state) {
    try {
      // With the state in the place of the empty one, new components cannot differ.
      S read = converting(codec, () -> state).decode(stored);
      return !Arrays.equals(canonical(codec, read), canonical(codec, state))
          && (!(RevisedStates.plain(codec) instanceof CborStateCodec<S> cbor)
              || cbor.differsInStoredComponents(stored, read, state));
    } catch (WireException unreadable) {
      return false;
    }
  }

  static WireException newer(int stored, int running) {
    return new WireException(
        "the state has revision "
            + stored
            + ", but this node runs the older revision "
            + running
            + "; deploy the newer code, or deploy the older code as revision "
            + (stored + 1)
            + " with migrateState",
        null);
  }

  private static <S> StateCodec<S> reading(
      StateCodec<S> codec, BiFunction<byte[], Integer, S> reader) {
    return new StateCodec<>() {
      @Override
      public byte[] encode(S state) {
        return RevisedStates.plain(codec) instanceof CborStateCodec<S> cbor
            ? cbor.encodeVerified(state)
            : codec.encode(state);
      }

      @Override
      public S decode(byte[] bytes) {
        return decode(bytes, version());
      }

      @Override
      public int version() {
        return codec.version();
      }

      @Override
      public S decode(byte[] bytes, int version) {
        try {
          return RevisedStates.plain(codec) instanceof BuiltInCode
              ? reader.apply(bytes, version)
              : Copies.decoded(() -> reader.apply(bytes, version));
        } catch (WireException e) {
          throw e;
        } catch (RuntimeException | LinkageError | StackOverflowError e) {
          throw new WireException("a migration or the state codec failed: " + e, e);
        }
      }
    };
  }
}
