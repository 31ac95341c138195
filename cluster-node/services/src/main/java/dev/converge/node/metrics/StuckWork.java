package dev.converge.node.metrics;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.converge.node.json.Json;
import dev.converge.pekko.EntityKey;
import dev.converge.replica.remote.Region;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The alarms of a node's timers, projections and lost commits. On a worker it also has those that
 * the other workers publish, because a status covers the whole region. Thread-safe.
 */
public final class StuckWork {
  /** The most alarms that a node reports for its timers, and for its projections. */
  public static final int MOST_OF_A_KIND = 20;

  private static final String FACT = "alarms/1";

  /** Every worker of the region receives each version of a fact, so it is kept small. */
  private static final int PUBLISHED_OF_A_KIND = 5;

  private static final int DETAIL_LENGTH = 500;

  private final List<Supplier<List<Alarm>>> sources = new CopyOnWriteArrayList<>();
  private volatile Optional<Region> region = Optional.empty();

  /**
   * An alarm.
   *
   * @param kind its kind in {@code GET /v1/status}
   * @param entity the entity at which the work is stuck, if there is one
   * @param detail the cause, which may quote an application's exception
   */
  public record Alarm(AlarmKind kind, @Nullable EntityKey entity, String detail) {}

  /** Adds a supplier that must not block. */
  public void add(Supplier<List<Alarm>> source) {
    sources.add(source);
  }

  /** Begins to exchange alarms with the other workers. */
  public void shareIn(Region joined) {
    joined.publish(FACT, () -> new String(Json.write(own(PUBLISHED_OF_A_KIND)), UTF_8));
    region = Optional.of(joined);
  }

  /** Returns the alarms as {@code GET /v1/status} shows them. */
  public List<JsonNode> alarms() {
    List<JsonNode> all = new ArrayList<>();
    own(MOST_OF_A_KIND).forEach(all::add);
    region.ifPresent(joined -> addOtherWorkers(joined, all));
    return all;
  }

  private static void addOtherWorkers(Region joined, List<JsonNode> into) {
    for (Region.WorkerState worker : joined.workers()) {
      String fact = worker.facts().get(FACT);
      if (fact != null && worker.isReachable() && !worker.name().equals(joined.worker())) {
        Json.read(fact.getBytes(UTF_8)).forEach(into::add);
      }
    }
  }

  private ArrayNode own(int mostOfAKind) {
    ArrayNode all = Json.array();
    Map<AlarmKind, Integer> counts = new HashMap<>();
    for (Supplier<List<Alarm>> source : sources) {
      for (Alarm alarm : source.get()) {
        if (counts.merge(alarm.kind(), 1, Integer::sum) <= mostOfAKind) {
          all.add(json(alarm));
        }
      }
    }
    return all;
  }

  private ObjectNode json(Alarm alarm) {
    String detail = alarm.detail();
    if (detail.codePointCount(0, detail.length()) > DETAIL_LENGTH) {
      detail = detail.substring(0, detail.offsetByCodePoints(0, DETAIL_LENGTH)) + "...";
    }
    ObjectNode json = Json.object().put("kind", alarm.kind().code()).put("detail", detail);
    EntityKey entity = alarm.entity();
    if (entity != null) {
      json.put("type", entity.type()).put("id", entity.id());
    }
    region.ifPresent(joined -> json.put("worker", joined.worker()));
    return json;
  }
}
