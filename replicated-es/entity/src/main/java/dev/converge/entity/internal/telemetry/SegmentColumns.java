package dev.converge.entity.internal.telemetry;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.converge.node.json.Json;
import dev.converge.telemetry.Reading;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;

/**
 * The JSON inside a segment. Readings of the same shape share a table with a column for each field,
 * which puts similar values side by side for the compressor.
 */
final class SegmentColumns {
  private static final int FORM = 1;

  private SegmentColumns() {}

  static ObjectNode write(List<Reading> readings) {
    Reading first = readings.get(0);
    ObjectNode json =
        Json.object()
            .put("form", FORM)
            .put("run", first.run().toString())
            .put("first", first.sequence());
    ArrayNode times = json.putArray("times");
    ArrayNode order = json.putArray("order");
    ArrayNode tables = json.putArray("tables");
    Map<JsonNode, Integer> shapes = new HashMap<>();
    long time = 0;
    for (Reading reading : readings) {
      Reading.require(
          reading.run().equals(first.run())
              && reading.sequence() == first.sequence() + order.size(),
          "a segment must contain consecutive readings of one run");
      int index =
          shapes.computeIfAbsent(
              emptyTable(reading), shape -> tables.add(shape.<JsonNode>deepCopy()).size() - 1);
      order.add(index);
      times.add(reading.timestamp() - time);
      time = reading.timestamp();
      JsonNode table = tables.get(index);
      for (Map.Entry<String, JsonNode> field : reading.fields().properties()) {
        table.get("columns").withArrayProperty(field.getKey()).add(field.getValue());
      }
      if (reading.kind() != Reading.Kind.PLAIN) {
        table.withArrayProperty("ids").add(reading.eventId().toString());
      }
    }
    return json;
  }

  private static ObjectNode emptyTable(Reading reading) {
    ObjectNode table =
        Json.object().put("type", reading.type()).put("schemaVersion", reading.schemaVersion());
    table.put("clock", Reading.word(reading.clock())).put("kind", Reading.word(reading.kind()));
    reading.fields().fieldNames().forEachRemaining(table.putObject("columns")::putArray);
    return table;
  }

  static List<Reading> read(JsonNode json) {
    Reading.require(
        whole(json.required("form")) == FORM, "only format version " + FORM + " is supported");
    UUID run = UUID.fromString(json.required("run").asText());
    long first = whole(json.required("first"));
    JsonNode order = json.required("order");
    JsonNode times = json.required("times");
    JsonNode tables = json.required("tables");
    Reading.require(
        !order.isEmpty() && order.size() <= Segment.MAX_READINGS,
        "it must contain 1 to " + Segment.MAX_READINGS + " readings");
    Reading.require(times.size() == order.size(), "'times' and 'order' differ in length");
    int[] rows = new int[tables.size()];
    List<Reading> readings = new ArrayList<>();
    long time = 0;
    for (int i = 0; i < order.size(); i++) {
      int index = small(order.required(i));
      time += whole(times.required(i));
      readings.add(row(tables.required(index), rows[index]++, run, first + i, time));
    }
    for (int index = 0; index < rows.length; index++) {
      JsonNode columns = tables.required(index).required("columns");
      Reading.require(columns.isObject(), "'columns' must be an object");
      for (JsonNode column : columns) {
        Reading.require(
            column.size() == rows[index], "a column has more values than its table has readings");
      }
    }
    return readings;
  }

  private static Reading row(JsonNode table, int row, UUID run, long sequence, long time) {
    ObjectNode fields = Json.object();
    for (Map.Entry<String, JsonNode> column : table.required("columns").properties()) {
      fields.set(column.getKey(), column.getValue().required(row));
    }
    Reading.Kind kind = Reading.constant(Reading.Kind.class, table.required("kind").asText());
    UUID id =
        kind == Reading.Kind.PLAIN
            ? Reading.idOf(run, sequence)
            : UUID.fromString(table.required("ids").required(row).asText());
    return new Reading(
        run,
        sequence,
        id,
        time,
        Reading.constant(Reading.Clock.class, table.required("clock").asText()),
        kind,
        table.required("type").asText(),
        small(table.required("schemaVersion")),
        fields);
  }

  private static long whole(JsonNode number) {
    Reading.require(
        number.isIntegralNumber() && number.canConvertToLong(),
        "expected an integer of at most 64 bits");
    return number.asLong();
  }

  private static int small(JsonNode number) {
    Reading.require(number.canConvertToInt(), "expected an integer of at most 32 bits");
    return (int) whole(number);
  }
}
