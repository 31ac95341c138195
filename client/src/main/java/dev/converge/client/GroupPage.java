package dev.converge.client;

import com.fasterxml.jackson.databind.JsonNode;
import java.math.BigDecimal;
import java.util.List;
import java.util.Optional;

/** One page of the result of {@link EntityClient#aggregate}. Immutable. */
public final class GroupPage {
  private final List<Group> groups;
  private final Optional<String> next;
  private final long unreadable;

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
    public Group {
      key = List.copyOf(key);
    }

    /** Returns the exact sum; empty if a value is not a number, such as the string "12.50". */
    public Optional<BigDecimal> sum() {
      return nonNumeric == 0 ? Optional.of(sumOfNumbers) : Optional.empty();
    }
  }

  GroupPage(JsonNode page) {
    this.groups = page.path("groups").valueStream().map(GroupPage::group).toList();
    this.next = Optional.ofNullable(page.path("next").textValue());
    this.unreadable = page.path("unreadable").asLong();
  }

  private static Group group(JsonNode group) {
    return new Group(
        group.path("key").valueStream().toList(),
        group.path("count").asLong(),
        group.path("missing").asLong(),
        group.path("nonNumeric").asLong(),
        group.path("sumOfNumbers").decimalValue(),
        group.path("min"),
        group.path("max"));
  }

  /** Returns the groups, in the order of their keys. */
  public List<Group> groups() {
    return groups;
  }

  /** Returns the cursor for {@link Find#after}, or empty if this is the last page. */
  public Optional<String> next() {
    return next;
  }

  /** Returns the number of entities that no group includes; see {@link EntityPage#unreadable}. */
  public long unreadable() {
    return unreadable;
  }

  @Override
  public String toString() {
    return "GroupPage[groups=" + groups + ", next=" + next + "]";
  }
}
