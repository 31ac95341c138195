package dev.converge.examples.parcels;

import com.fasterxml.jackson.annotation.JsonProperty;
import dev.converge.pekko.feed.FeedCursor;
import java.util.ArrayList;
import java.util.List;

/**
 * The packed parcels and the corresponding feed cursor. This record is both the state and the event
 * that extends it, so the cursor and the results are persisted atomically. Immutable.
 *
 * @param cursor the {@linkplain FeedCursor#text string form} of the position to resume from
 * @param carts the cart ids, in packing order
 */
record Parcels(@JsonProperty("cursor") String cursor, @JsonProperty("carts") List<String> carts) {
  static final Parcels EMPTY = new Parcels(FeedCursor.START.text(), List.of());

  Parcels {
    carts = List.copyOf(carts);
  }

  Parcels with(Parcels more) {
    List<String> all = new ArrayList<>(carts);
    all.addAll(more.carts);
    return new Parcels(more.cursor, all);
  }

  FeedCursor place() {
    return FeedCursor.parse(cursor);
  }
}
