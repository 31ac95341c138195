package dev.converge.node.changes;

import dev.converge.replica.sql.IdOrder;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A page of entity keys, in the order of the journal's lists.
 *
 * @param end the key up to which the page is complete; null if no page follows
 */
public record KeyPage(List<String> keys, @Nullable String end) {
  public static final KeyPage EMPTY = new KeyPage(List.of(), null);

  private static final Comparator<String> ORDER = IdOrder.BY_CODE_POINT;

  /** Takes the first {@code limit} keys after {@code after}. */
  public static KeyPage first(Collection<String> keys, String after, int limit) {
    List<String> page =
        keys.stream()
            .filter(key -> ORDER.compare(key, after) > 0)
            .sorted(ORDER)
            .distinct()
            .limit(limit)
            .toList();
    return new KeyPage(page, page.size() < limit ? null : page.get(limit - 1));
  }

  /** Merges two pages. Keys that only one of them reaches are left for the next page. */
  public KeyPage and(KeyPage other) {
    String last =
        end == null || (other.end != null && ORDER.compare(other.end, end) < 0) ? other.end : end;
    return new KeyPage(
        Stream.concat(keys.stream(), other.keys.stream())
            .filter(key -> last == null || ORDER.compare(key, last) <= 0)
            .sorted(ORDER)
            .distinct()
            .toList(),
        last);
  }
}
