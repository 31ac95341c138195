package dev.converge.telemetry;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.converge.crdt.internal.InternalApi;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * A registry of reading types and their migrations, for devices and nodes. A type that is not
 * registered has version 1 and any fields. Immutable.
 */
public final class ReadingSchemas {
  /** The empty registry. */
  public static final ReadingSchemas NONE = new ReadingSchemas(Collections.emptyMap());

  private final Map<String, Schema> types;

  @InternalApi
  public record Schema(
      int version,
      Set<String> fields,
      Map<Integer, UnaryOperator<ObjectNode>> migrations,
      boolean tracksIds) {}

  private ReadingSchemas(Map<String, Schema> types) {
    this.types = types;
  }

  /** Registers the current version of a type, and the fields of that version. */
  public ReadingSchemas type(String type, int version, String... fields) {
    Reading.checkType(type);
    Reading.require(version >= 1, "schema versions start at 1");
    Reading.require(!types.containsKey(type), "reading type '" + type + "' is already registered");
    return with(
        type,
        new Schema(version, new HashSet<>(Arrays.asList(fields)), Collections.emptyMap(), false));
  }

  /**
   * Registers the migration from a version to the next. Without a migration, the fields are
   * unchanged.
   *
   * @param step receives a copy of the fields, which it may modify and return; must be thread-safe
   */
  public ReadingSchemas migration(String type, int from, UnaryOperator<ObjectNode> step) {
    Schema schema = registered(type);
    Reading.require(
        from >= 1 && from < schema.version(),
        "a migration of '"
            + type
            + "' must start at a version of at least 1 and below "
            + schema.version());
    Map<Integer, UnaryOperator<ObjectNode>> steps = new HashMap<>(schema.migrations());
    steps.put(from, step);
    return with(type, new Schema(schema.version(), schema.fields(), steps, schema.tracksIds()));
  }

  /**
   * Tracks the ids of a type's readings in an observed-remove set. Only devices need this setting.
   */
  public ReadingSchemas trackingIds(String type) {
    Schema schema = registered(type);
    return with(type, new Schema(schema.version(), schema.fields(), schema.migrations(), true));
  }

  /** Returns the schema version of new readings of a type. */
  public int version(String type) {
    Schema schema = find(type);
    return schema == null ? 1 : schema.version();
  }

  /** Returns whether the ids of a type are tracked. */
  public boolean tracksIds(String type) {
    Schema schema = find(type);
    return schema != null && schema.tracksIds();
  }

  @InternalApi
  public @Nullable Schema find(String type) {
    return types.get(type);
  }

  private Schema registered(String type) {
    Schema schema = find(type);
    if (schema == null) {
      throw new IllegalArgumentException("register '" + type + "' with type(...) first");
    }
    return schema;
  }

  private ReadingSchemas with(String type, Schema schema) {
    Map<String, Schema> more = new HashMap<>(types);
    more.put(type, schema);
    return new ReadingSchemas(more);
  }
}
