package dev.converge.node.store.internal;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.crdt.ORMap;
import dev.converge.crdt.Variant;
import dev.converge.crdt.causal.CausalCrdt;
import dev.converge.crdt.causal.DotMap;
import dev.converge.crdt.causal.DotStore;
import dev.converge.entity.internal.json.LazyJson;
import dev.converge.node.json.BadInputException;
import dev.converge.node.json.Fields;
import dev.converge.node.json.Json;
import dev.converge.node.json.Schemas;
import dev.converge.node.store.Entry;
import dev.converge.node.store.Key;
import dev.converge.node.store.KeyTypeMismatchException;
import dev.converge.node.store.Mutation;
import dev.converge.node.store.StoreType;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Optional;

/**
 * Operations on the values in the fields of an {@code ormap}. A field has the type that its first
 * writer chose.
 */
public final class NestedValues {
  /** The maximum nesting of maps; deeper values could not be sent to peers. */
  public static final int MAX_DEPTH = 8;

  private static final int MAX_NAME_BYTES = 512;

  private NestedValues() {}

  /** Returns the name of the map's field that an operation addresses. */
  public static String name(Fields fields) {
    String name = fields.text("field");
    int bytes = name.getBytes(StandardCharsets.UTF_8).length;
    if (bytes > MAX_NAME_BYTES) {
      throw new BadInputException(
          "field 'field' has "
              + bytes
              + " bytes, but the maximum for a field name is "
              + MAX_NAME_BYTES,
          "field");
    }
    if (!Json.isWellFormed(name)) {
      throw new BadInputException(
          "field 'field' contains an unpaired surrogate, which is not valid Unicode", "field");
    }
    return name;
  }

  /**
   * Parses an operation on a map's field. {@code update} has the format of an operation on a key,
   * including its type.
   *
   * @throws BadInputException if the operation is invalid or nested too deeply
   */
  public static Mutation<ORMap<String, Variant>> update(Fields fields) {
    String name = name(fields);
    JsonNode update = fields.any("update", () -> Schemas.map(Schemas.any()));
    int depth = 1;
    for (JsonNode inner = update; inner.has("update"); inner = inner.get("update")) {
      if (++depth > MAX_DEPTH) {
        throw new BadInputException(
            "maps can be nested at most " + MAX_DEPTH + " levels deep", "update");
      }
    }
    Fields nested = Fields.of("field 'update'", update);
    StoreType<?> type = StoreType.named(nested.text("type"));
    if (!type.isNestable()) {
      throw new BadInputException(
          "field 'update': a "
              + type.name()
              + " cannot be nested in a map; store it under a separate key",
          "update");
    }
    return update(name, type, nested);
  }

  private static <V extends CausalCrdt<V>> Mutation<ORMap<String, Variant>> update(
      String name, StoreType<V> type, Fields nested) {
    Mutation<V> mutation = type.operation(nested.text("op"), nested);
    return mutation instanceof Takeover<V> takeover
        ? takeover.inside(step -> at(name, type, step))
        : at(name, type, mutation);
  }

  private static <V extends CausalCrdt<V>> Mutation<ORMap<String, Variant>> at(
      String name, StoreType<V> type, Mutation<V> mutation) {
    return (map, writer) -> {
      requireType(map.get(name), name, type);
      return map.update(
          name,
          variant ->
              variant.update(
                  writer.replica(), type.causal(), value -> mutation.apply(value, writer)));
    };
  }

  /** Renders each field with its visible value. */
  public static LazyJson json(ORMap<String, Variant> map) {
    return LazyJson.object(
        () -> map.stream().filter(field -> shown(field.getValue()).isPresent()).iterator(),
        Map.Entry.comparingByKey(),
        variant -> json(variant, shown(variant).orElseThrow()));
  }

  private static Optional<StoreType<?>> shown(Variant variant) {
    return variant.shown().flatMap(StoreType::find);
  }

  private static <V extends CausalCrdt<V>> LazyJson json(Variant variant, StoreType<V> type) {
    return type.lazyJson(variant.get(type.causal()).orElseGet(type.causal()::empty));
  }

  /** Validates a map that was received from a peer. */
  public static void check(DotMap<?, ?> map) {
    for (Map.Entry<?, ? extends DotStore> field : map) {
      if (!(field.getKey() instanceof String)) {
        throw new IllegalArgumentException("'" + field.getKey() + "' is not a valid field name");
      }
      StoreType.checkChosen((DotMap<?, ?>) field.getValue());
    }
  }

  /**
   * Checks the type of a key's visible value.
   *
   * @throws KeyTypeMismatchException if it is not {@code type}
   */
  public static void requireType(Optional<Variant> present, String key, StoreType<?> type) {
    if (present.isEmpty() || present.get().isOnly(type.causal())) {
      return;
    }
    String shown = present.flatMap(Variant::shown).orElse(type.name());
    if (!shown.equals(type.name())) {
      throw new KeyTypeMismatchException(key, shown, type.name());
    }
  }

  /** Returns a key's value in its entry, which must have the key's type. */
  public static <V extends CausalCrdt<V>> Optional<V> valueOf(Optional<Entry> entry, Key<V> key) {
    requireType(entry.map(Entry::value), key.name(), key.type());
    return entry.flatMap(e -> e.get(key.type()));
  }
}
