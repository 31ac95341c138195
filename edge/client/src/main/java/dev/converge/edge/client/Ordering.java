package dev.converge.edge.client;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.edge.client.internal.query.JsonOrder;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The order of a query's rows: by its sort keys, and then by id.
 *
 * @param isReversed whether every key and the id sort in the opposite direction
 */
record Ordering(List<Ordering.Key> keys, boolean isReversed) {
  static final Ordering BY_ID = new Ordering(List.of(), false);

  /**
   * A sort key.
   *
   * @param strings the order of strings; null for that of their UTF-16 units
   */
  record Key(String path, boolean isDescending, @Nullable Comparator<? super String> strings) {}

  /** A row with the values of its sort keys, which the application cannot change. */
  record Ranked(Query.Row row, List<JsonNode> ranks) {}

  Ordering then(Key key) {
    List<Key> more = new ArrayList<>(keys);
    more.add(key);
    return new Ordering(more, isReversed);
  }

  boolean descends(Key key) {
    return key.isDescending() != isReversed;
  }

  Ranked rank(Query.Row row) {
    List<JsonNode> ranks = new ArrayList<>(keys.size());
    keys.forEach(key -> ranks.add(JsonOrder.at(row.view().value(), key.path())));
    return new Ranked(row, ranks);
  }

  int compare(Ranked a, Ranked b) {
    for (int i = 0; i < keys.size(); i++) {
      int order = compareValues(keys.get(i), a.ranks().get(i), b.ranks().get(i));
      if (order != 0) {
        return order;
      }
    }
    int byId = a.row().id().compareTo(b.row().id());
    return isReversed ? -byId : byId;
  }

  private int compareValues(Key key, JsonNode a, JsonNode b) {
    if (a.isNull() || b.isNull()) {
      return Boolean.compare(a.isNull(), b.isNull());
    }
    Comparator<? super String> strings = key.strings();
    int order =
        strings != null && a.isTextual() && b.isTextual()
            ? Integer.signum(strings.compare(a.textValue(), b.textValue()))
            : JsonOrder.compare(a, b);
    return descends(key) ? -order : order;
  }
}
