package dev.converge.telemetry;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import dev.converge.node.json.Json;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;

/** The sequence numbers seen, as ranges by run. Not thread-safe. */
final class SeenSequences {
  /** From the first to the last number of each range; the runs in the order of their arrival. */
  private final Map<UUID, NavigableMap<Long, Long>> runs = new LinkedHashMap<>();

  boolean covers(UUID run, long first, long last) {
    NavigableMap<Long, Long> ranges = runs.get(run);
    Map.Entry<Long, Long> range = ranges == null ? null : ranges.floorEntry(first);
    return range != null && range.getValue() >= last;
  }

  /** Adds a number, and returns whether it was new. */
  boolean add(UUID run, long sequence) {
    if (covers(run, sequence, sequence)) {
      return false;
    }
    NavigableMap<Long, Long> ranges = runs.computeIfAbsent(run, key -> new TreeMap<>());
    Map.Entry<Long, Long> before = ranges.floorEntry(sequence);
    Long end = ranges.remove(sequence + 1);
    long start = before != null && before.getValue() == sequence - 1 ? before.getKey() : sequence;
    ranges.put(start, end == null ? sequence : end);
    return true;
  }

  void copyFrom(SeenSequences other) {
    other.runs.forEach((run, ranges) -> runs.put(run, new TreeMap<>(ranges)));
  }

  int runs() {
    return runs.size();
  }

  int gaps() {
    return runs.values().stream().mapToInt(ranges -> ranges.size() - 1).sum();
  }

  /** Forgets all runs but the newest and the needed ones. */
  void keep(int newest, Set<UUID> needed) {
    Iterator<UUID> oldest = runs.keySet().iterator();
    for (int surplus = runs.size() - newest; surplus > 0; surplus--) {
      if (!needed.contains(oldest.next())) {
        oldest.remove();
      }
    }
  }

  ArrayNode json() {
    ArrayNode json = Json.array();
    runs.forEach((run, ranges) -> {
      ArrayNode pairs = json.addObject().put("run", run.toString()).putArray("ranges");
      ranges.forEach((first, last) -> pairs.addArray().add(first).add(last));
    });
    return json;
  }

  void load(JsonNode json) {
    for (JsonNode run : json) {
      NavigableMap<Long, Long> ranges = new TreeMap<>();
      run.required("ranges")
          .forEach(pair -> ranges.put(pair.required(0).asLong(), pair.required(1).asLong()));
      runs.put(UUID.fromString(run.required("run").asText()), ranges);
    }
  }
}
