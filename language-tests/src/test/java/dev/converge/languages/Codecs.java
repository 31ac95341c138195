package dev.converge.languages;

import static org.assertj.core.api.Assertions.fail;

import dev.converge.entity.internal.KitChecks;
import dev.converge.entity.internal.SnapshotStates;
import dev.converge.entity.internal.StoredStates;
import dev.converge.node.entity.ClaimType;
import dev.converge.node.entity.ReadyMadeTypes;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.StateCodec;
import dev.converge.telemetry.TelemetryType;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/** The codecs of a sample without given modules, in terms that cross class loaders and releases. */
public final class Codecs {
  private Codecs() {}

  /** Returns functions by their names, for each sample by its name. */
  public static Map<String, Map<String, Function<Object, Object>>> all() {
    Map<String, Map<String, Function<Object, Object>>> all = new LinkedHashMap<>();
    Samples.all().forEach(it -> all.put(it.name(), of(it)));
    return all;
  }

  private static <T> Map<String, Function<Object, Object>> of(Sample<T> it) {
    EntityType<?, T, ?> type = it.asEvent();
    StateCodec<T> states = it.asState().states();
    StateCodec<T> snapshots = StoredStates.current(states);
    return Map.of(
        "expected event",
        n -> it.show().apply(it.value((int) n)),
        "write event",
        n -> type.events().encode(it.value((int) n)),
        "read event",
        bytes -> {
          List<String> skipped = new ArrayList<>();
          T event = type.events().decode((byte[]) bytes, skipped::add);
          return it.show().apply(event) + String.join(" skipped ", skipped);
        },
        "expected state",
        n -> it.behaviour(it.value((int) n)),
        "write state",
        n -> snapshots.encode(it.value((int) n)),
        "read state",
        bytes -> it.behaviour(read(it, states, (byte[]) bytes)),
        "hash",
        n -> StoredStates.canonical(states, it.value((int) n)),
        "hash version",
        n -> StoredStates.hashVersion(states),
        "fingerprint",
        kind -> StoredStates.fingerprints(kind.equals("event") ? type : it.asState()),
        "accept event",
        n -> new KitChecks(type).readBack(type, it.value((int) n)));
  }

  /** Reads like a node whose only copy is this snapshot. */
  private static <T> T read(Sample<T> it, StateCodec<T> states, byte[] bytes) {
    SnapshotStates<T> snapshots = new SnapshotStates<>(states, fields -> fail("lacks " + fields));
    try {
      return snapshots.current().decode(bytes);
    } catch (RuntimeException hasOtherComponents) {
      // This also runs on a release's jars, which have the class in another package.
      if (!hasOtherComponents.getClass().getSimpleName().equals("WireException")) {
        throw hasOtherComponents;
      }
      return snapshots.converting(it.empty()).decode(bytes);
    }
  }

  /** Returns the fingerprint and the hash of the empty state of each built-in type. */
  public static Map<String, String> builtIn() {
    Map<String, String> all = new LinkedHashMap<>();
    types().forEach(it -> all.put(it.name(), StoredStates.fingerprints(it) + emptyHash(it)));
    return all;
  }

  static List<EntityType<?, ?, ?>> types() {
    return List.of(
        ReadyMadeTypes.with(Map.of()).get(0).type(),
        ReadyMadeTypes.with(Map.of()).get(1).type(),
        ClaimType.TYPE,
        TelemetryType.TYPE);
  }

  private static <S> String emptyHash(EntityType<?, ?, S> type) {
    S empty = type.factory().apply("a").emptyState();
    return Arrays.toString(StoredStates.canonical(type.states(), empty));
  }
}
