package dev.converge.entity.internal.telemetry;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.converge.engine.internal.fold.UserCode;
import dev.converge.node.json.Json;
import dev.converge.telemetry.Reading;
import dev.converge.telemetry.ReadingSchemas;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * A tolerant reader: it migrates readings, drops nothing, and warns once for each version.
 * Thread-safe.
 */
public final class ReadingMigrator {
  /** Devices choose the versions, so the memory of warnings needs a bound. */
  private static final int MAX_WARNINGS = 1_000;

  private final ReadingSchemas schemas;
  private final Consumer<String> warnings;
  private final Set<String> warned = new HashSet<>();

  /** Creates a migrator that hands its warnings to a log. */
  public ReadingMigrator(ReadingSchemas schemas, Consumer<String> warnings) {
    this.schemas = schemas;
    this.warnings = warnings;
  }

  /**
   * Brings a reading to the present version. One that is newer, or on which a step fails, stays as
   * it is.
   */
  public Reading migrate(Reading reading) {
    ReadingSchemas.Schema schema = schemaOf(reading);
    if (schema == null) {
      return reading;
    }
    Reading present = reading;
    try {
      while (present.schemaVersion() < schema.version()) {
        UnaryOperator<ObjectNode> step =
            schema.migrations().getOrDefault(present.schemaVersion(), UnaryOperator.identity());
        present = present.migrated(Objects.requireNonNull(step.apply(present.fields().deepCopy())));
      }
      return present;
    } catch (Throwable e) {
      UserCode.rethrowIfFatal(e);
      warn(present, "are left unmigrated when the migration throws " + e.getClass().getName());
      return reading;
    }
  }

  /** Counts the fields of a reading that the present version of its type lacks. */
  public int unknownFields(Reading reading) {
    ReadingSchemas.Schema schema = schemaOf(reading);
    if (schema == null) {
      return 0;
    }
    ArrayNode unknown = Json.array();
    for (Map.Entry<String, JsonNode> field : reading.fields().properties()) {
      if (!schema.fields().contains(field.getKey())) {
        unknown.add(field.getKey());
      }
    }
    if (!unknown.isEmpty()) {
      warn(reading, "have unknown fields, which are kept: " + unknown);
    }
    return unknown.size();
  }

  private ReadingSchemas.@Nullable Schema schemaOf(Reading reading) {
    return reading.kind() == Reading.Kind.REMOVE ? null : schemas.find(reading.type());
  }

  private synchronized void warn(Reading reading, String text) {
    String subject =
        "readings of '" + reading.type() + "' with schema version " + reading.schemaVersion();
    if (warned.size() < MAX_WARNINGS && warned.add(subject)) {
      warnings.accept(subject + " " + text);
    }
  }
}
