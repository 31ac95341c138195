package dev.converge.node.index;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A page of an index query. It can be shorter than the limit, or empty, without being the last.
 *
 * @param hits in the order of their keys, then of their ids
 * @param next the {@linkplain IndexQuery#cursor cursor} of the next page; empty on the last page
 * @param unreadable the number of entities within the query's prefixes that the index omits,
 *     because they cannot be folded or their keys exceed its limits
 */
public record IndexPage(List<Hit> hits, Optional<String> next, long unreadable) {
  /** Copies the hits. */
  public IndexPage {
    hits = List.copyOf(hits);
  }

  /**
   * An entry of an index. An entity has one for each distinct element of an indexed array.
   *
   * @param id the entity's id
   * @param state the state's JSON if the query {@linkplain IndexQuery#withStates includes states};
   *     must not be modified
   */
  public record Hit(String id, @Nullable JsonNode state) {}
}
