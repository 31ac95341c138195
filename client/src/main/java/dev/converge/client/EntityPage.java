package dev.converge.client;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * One page of the results of a {@link Find}. Nodes limit the size of a page in bytes, so a page can
 * be short or even empty without being the last; only an empty {@link #next} marks the end.
 * Immutable.
 */
public final class EntityPage {
  private final List<String> ids;
  private final List<Item> entities;
  private final Map<String, ProblemException> problems;
  private final Optional<String> next;
  private final long unreadable;

  /**
   * An entity in a page. It has no version; use {@link EntityClient#get} for that.
   *
   * @param id the entity id
   * @param state the state as JSON, with exact decimals. Callers must not modify it
   */
  public record Item(String id, JsonNode state) {
    /**
     * Returns the state as an instance of a class, such as {@link DocumentClient.Document}, {@link
     * CartClient.Cart} or the entity type's state record.
     *
     * @throws IllegalArgumentException if it does not fit the class; see {@link JsonMapping}
     */
    public <T> T state(Class<T> as) {
      return state(as, JsonMapping.DEFAULT);
    }

    /** Works like {@link #state(Class)}, for a type with Jackson modules. */
    public <T> T state(Class<T> as, JsonMapping mapping) {
      return mapping.read("the state of '" + id + "'", state, as);
    }
  }

  EntityPage(JsonNode page) {
    this.ids = page.path("ids").valueStream().map(JsonNode::asText).toList();
    this.entities =
        page.path("entities")
            .valueStream()
            .map(each -> new Item(each.path("id").asText(), each.path("state")))
            .toList();
    Map<String, ProblemException> byId = new LinkedHashMap<>();
    for (JsonNode each : page.path("problems")) {
      JsonNode problem = each.path("problem");
      byId.put(
          each.path("id").asText(), new ProblemException(problem.path("status").asInt(), problem));
    }
    this.problems = Collections.unmodifiableMap(byId);
    this.next = Optional.ofNullable(page.path("next").textValue());
    this.unreadable = page.path("unreadable").asLong();
  }

  /** Returns the ids, in the order of the query. */
  public List<String> ids() {
    return ids;
  }

  /** Returns the entities of {@link #ids}; empty for a query {@link Find#withoutStates}. */
  public List<Item> entities() {
    return entities;
  }

  /** Returns the cursor for {@link Find#after}, or empty if this is the last page. */
  public Optional<String> next() {
    return next;
  }

  /**
   * Returns, by id, the entities that a page of {@link Find#all} omits because the node cannot
   * compute their states.
   */
  public Map<String, ProblemException> problems() {
    return problems;
  }

  /**
   * Returns the number of entities that are missing from the whole index, because the node cannot
   * compute their states or their keys exceed its limits. Any of them might match the query.
   */
  public long unreadable() {
    return unreadable;
  }

  @Override
  public String toString() {
    return "EntityPage[ids=" + ids + ", next=" + next + "]";
  }
}
