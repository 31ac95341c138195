package dev.converge.node.index;

import com.fasterxml.jackson.databind.JsonNode;
import java.math.BigDecimal;
import java.util.List;
import java.util.Optional;

/**
 * A page of the result of {@link Indexes#aggregate}. Immutable.
 *
 * @param groups in the order of their keys
 * @param next the {@linkplain IndexQuery#cursor cursor} of the next page; empty on the last page
 * @param unreadable as in {@link IndexPage}; no group includes these entities
 */
public record IndexGroups(List<Group> groups, Optional<String> next, long unreadable) {
  /** Copies the groups. */
  public IndexGroups {
    groups = List.copyOf(groups);
  }

  /**
   * The values of an index's last column in the entries that share their leading columns.
   *
   * @param key the values of those leading columns
   * @param count the number of values, including missing ones
   * @param missing how many are null, absent or objects
   * @param nonNumeric how many are strings, booleans, or numbers that are too long to add
   * @param sumOfNumbers the exact sum of the others
   * @param min the first value in the index's order that is not missing, or a JSON null
   * @param max the last such value, or a JSON null
   */
  public record Group(
      List<JsonNode> key,
      long count,
      long missing,
      long nonNumeric,
      BigDecimal sumOfNumbers,
      JsonNode min,
      JsonNode max) {
    /** Copies the key. */
    public Group {
      key = List.copyOf(key);
    }

    /** Returns the exact sum; empty if a value is not a number, such as the string "12.50". */
    public Optional<BigDecimal> sum() {
      return nonNumeric == 0 ? Optional.of(sumOfNumbers) : Optional.empty();
    }
  }
}
