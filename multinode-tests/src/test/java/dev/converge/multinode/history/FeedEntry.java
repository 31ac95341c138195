package dev.converge.multinode.history;

import java.util.List;

/**
 * An event in the feed. No component contains a space.
 *
 * @param value that of the operation that wrote it
 * @param decision the feed's, or {@link #DUPLICATE}
 * @param state a document's field or a claim's owner after the event; otherwise empty
 */
public record FeedEntry(String time, String key, String value, String decision, String state) {
  public static final String DUPLICATE = "duplicate";

  static List<FeedEntry> of(Operation page) {
    return page.seen().stream()
        .map(text -> text.split(" ", -1))
        .map(words -> new FeedEntry(words[0], words[1], words[2], words[3], words[4]))
        .toList();
  }

  boolean counts() {
    return !decision.equals(DUPLICATE);
  }

  /** Returns the entry as a history stores it. */
  @Override
  public String toString() {
    return String.join(" ", time, key, value, decision, state);
  }
}
