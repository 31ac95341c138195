package dev.converge.telemetry;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.converge.node.json.Json;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;

/**
 * The fold of a telemetry log: sequence numbers seen, counts, newest readings and active ids.
 * Devices, entities and queries all deduplicate through it. Not thread-safe.
 *
 * <p>The ids are an observed-remove set (Shapiro et al., 2011). An addition is tagged with its run
 * and sequence number, and the numbers seen are the causal context, so a removal leaves nothing
 * behind.
 */
public final class TelemetrySummary {
  /** The maximum number of active ids per device. */
  public static final int MAX_IDS = 10_000;

  static final int MAX_RUNS = 1_000;
  static final int MAX_TYPES = 100;

  private final SeenSequences seen = new SeenSequences();

  /** Copies share the inner maps, so these are replaced and never changed. */
  private final Map<UUID, Map<UUID, Long>> ids = new TreeMap<>();

  /** The type that has been silent longest comes first. */
  private final Map<String, OfType> types = new LinkedHashMap<>();

  private long count;

  private record OfType(long count, Reading latest) {}

  /** Adds an entry. Returns true for a new reading, and false for a duplicate or a tombstone. */
  public boolean add(Reading reading) {
    int runs = seen.runs();
    if (!seen.add(reading.run(), reading.sequence())) {
      return false;
    }
    if (seen.runs() > Math.max(runs, MAX_RUNS)) {
      Set<UUID> tagged = new HashSet<>();
      ids.values().forEach(tags -> tagged.addAll(tags.keySet()));
      seen.keep(MAX_RUNS, tagged);
    }
    boolean counts =
        switch (reading.kind()) {
          case PLAIN -> true;
          case ADD -> tag(reading.eventId(), reading.run(), reading.sequence());
          case REMOVE -> {
            remove(reading.eventId(), reading.fields());
            yield false;
          }
        };
    if (counts) {
      tally(reading);
    }
    return counts;
  }

  /** Applies an event, and returns its new readings, without duplicates and tombstones. */
  public List<Reading> apply(TelemetryEvent event) {
    List<Reading> counted = new ArrayList<>();
    if (event instanceof TelemetryEvent.Appended appended) {
      for (Reading reading : appended.segment().readings()) {
        if (add(reading)) {
          counted.add(reading);
        }
      }
    } else if (event instanceof TelemetryEvent.Removed removed) {
      remove(removed.id(), removed.tags());
    }
    return counted;
  }

  private boolean tag(UUID id, UUID run, long sequence) {
    Map<UUID, Long> tags = new TreeMap<>(ids.getOrDefault(id, Collections.emptyMap()));
    tags.merge(run, sequence, Math::max);
    return ids.put(id, tags) == null;
  }

  private void remove(UUID id, JsonNode observed) {
    ids.computeIfPresent(
        id,
        (key, before) -> {
          Map<UUID, Long> tags = new TreeMap<>(before);
          tags.entrySet()
              .removeIf(tag -> tag.getValue() <= observed.path(tag.getKey().toString()).asLong());
          return tags.isEmpty() ? null : tags;
        });
  }

  private void tally(Reading reading) {
    count++;
    OfType before =
        Optional.ofNullable(types.remove(reading.type())).orElse(new OfType(0, reading));
    boolean isLate =
        before.latest().run().equals(reading.run())
            && before.latest().sequence() > reading.sequence();
    types.put(reading.type(), new OfType(before.count() + 1, isLate ? before.latest() : reading));
    if (types.size() > MAX_TYPES) {
      types.remove(types.keySet().iterator().next());
    }
  }

  /** Drops the additions that another replica has seen and no longer has. */
  public void mergeRemovals(TelemetrySummary other) {
    ids.replaceAll((id, before) -> {
      Map<UUID, Long> tags = new TreeMap<>(before);
      Map<UUID, Long> theirs = other.ids.getOrDefault(id, Collections.emptyMap());
      tags.entrySet()
          .removeIf(tag ->
              !theirs.containsKey(tag.getKey())
                  && other.seen.covers(tag.getKey(), tag.getValue(), tag.getValue()));
      return tags;
    });
    ids.values().removeIf(Map::isEmpty);
  }

  /** Returns whether all readings of a segment have been seen. */
  public boolean covers(List<Reading> segment) {
    Reading first = segment.get(0);
    return seen.covers(first.run(), first.sequence(), first.sequence() + segment.size() - 1);
  }

  /** Returns the number of readings, excluding duplicates and tombstones. */
  public long count() {
    return count;
  }

  TelemetrySummary copy() {
    TelemetrySummary copy = new TelemetrySummary();
    copy.seen.copyFrom(seen);
    copy.ids.putAll(ids);
    copy.types.putAll(types);
    copy.count = count;
    return copy;
  }

  int gaps() {
    return seen.gaps();
  }

  /** Returns the newest reading of a type. */
  public Optional<Reading> latest(String type) {
    return Optional.ofNullable(types.get(type)).map(OfType::latest);
  }

  /** Returns a view of the ids that were added and not removed. */
  public Set<UUID> activeIds() {
    return Collections.unmodifiableSet(ids.keySet());
  }

  /** Returns the tags of an id's additions, in the format that a removal uses. */
  public ObjectNode tags(UUID id) {
    ObjectNode json = Json.object();
    ids.getOrDefault(id, Collections.emptyMap())
        .forEach((run, sequence) -> json.put(run.toString(), BigInteger.valueOf(sequence)));
    return json;
  }

  /** Returns the JSON representation that is displayed and stored. */
  public ObjectNode json() {
    ObjectNode json = Json.object().put("count", count);
    ArrayNode byType = json.putArray("types");
    types.forEach((type, of) ->
        byType
            .addObject()
            .put("type", type)
            .put("count", of.count())
            .set("latest", of.latest().json()));
    ObjectNode active = json.putObject("ids");
    ids.keySet().forEach(id -> active.set(id.toString(), tags(id)));
    return json.set("runs", seen.json());
  }

  /** Reads the output of {@link #json}. */
  public static TelemetrySummary of(JsonNode json) {
    TelemetrySummary summary = new TelemetrySummary();
    summary.count = json.required("count").asLong();
    summary.seen.load(json.required("runs"));
    for (JsonNode type : json.required("types")) {
      Reading latest = Reading.of(type.required("latest"));
      summary.types.put(latest.type(), new OfType(type.required("count").asLong(), latest));
    }
    for (Map.Entry<String, JsonNode> id : json.required("ids").properties()) {
      for (Map.Entry<String, JsonNode> tag : id.getValue().properties()) {
        summary.tag(
            UUID.fromString(id.getKey()), UUID.fromString(tag.getKey()), tag.getValue().asLong());
      }
    }
    return summary;
  }
}
