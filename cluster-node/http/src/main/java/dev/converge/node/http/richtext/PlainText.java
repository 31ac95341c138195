package dev.converge.node.http.richtext;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.node.http.richtext.Item.Branch;
import dev.converge.node.http.richtext.Update.Deletion;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * The text of a {@code ydoc} as its editors see it, with a line for each XML element that has any.
 * The state itself must not be published, because its chunks can hold deleted text. {@code
 * plainText} of the JavaScript client gives the same result. Pure.
 */
public final class PlainText {
  private static final int HEADER = 1 + Integer.BYTES;

  /** The ends of each client's deleted ranges, by their starts. They do not overlap. */
  private final Map<Long, TreeMap<Long, Long>> deleted = new HashMap<>();

  private final StringBuilder text = new StringBuilder();

  private PlainText(List<Deletion> deletions) {
    deletions.sort(Comparator.comparingLong(Deletion::clock));
    for (Deletion deletion : deletions) {
      TreeMap<Long, Long> ranges = deleted.computeIfAbsent(deletion.client(), _ -> new TreeMap<>());
      Map.Entry<Long, Long> last = ranges.lastEntry();
      boolean joins = last != null && last.getValue() >= deletion.clock();
      ranges.merge(joins ? ranges.lastKey() : deletion.clock(), deletion.end(), Math::max);
    }
  }

  /**
   * Returns the text of one root of a document, or nothing if the document is too complex. Like a
   * provider, it skips invalid and incomplete chunks.
   *
   * @param state as in the HTTP API
   */
  public static Optional<String> of(JsonNode state, String root) {
    Budget budget = new Budget();
    List<Item> items = new ArrayList<>();
    List<Deletion> deletions = new ArrayList<>();
    try {
      for (JsonNode pieces : state.path("chunks")) {
        for (Update update : updatesOf(pieces, budget)) {
          items.addAll(update.items);
          deletions.addAll(update.deletions);
        }
      }
      return Optional.of(
          new PlainText(deletions).render(new MergedDocument(items, budget).root(root)));
    } catch (Budget.SpentException _) {
      return Optional.empty();
    }
  }

  private static List<Update> updatesOf(JsonNode pieces, Budget budget) {
    List<Update> updates = new ArrayList<>();
    try {
      Bytes.require(pieces.valueStream().allMatch(JsonNode::isTextual));
      String base64 = pieces.valueStream().map(JsonNode::asText).collect(Collectors.joining());
      Bytes chunk = new Bytes(ByteBuffer.wrap(Base64.getDecoder().decode(base64)));
      while (chunk.hasMore()) {
        budget.spend(Budget.ITEM);
        int encoding = chunk.octet();
        long length = 0;
        for (int at = 0; at < Integer.BYTES; at++) {
          length = (length << Byte.SIZE) | chunk.octet();
        }
        updates.add(new Update(encoding, chunk.take(length), budget));
        for (long end = HEADER + length; end % 3 != 0 && chunk.hasMore(); end++) {
          chunk.octet(); // padding
        }
      }
      return List.copyOf(updates);
    } catch (IllegalArgumentException _) {
      return List.of();
    }
  }

  /** Keeps its own stack, because editors choose the depth of a document. */
  private String render(Branch root) {
    Deque<Item> ancestors = new ArrayDeque<>();
    Item item = root.first;
    while (item != null || !ancestors.isEmpty()) {
      if (item == null) {
        Item done = ancestors.pop();
        breakLineAt(done);
        item = done.right;
      } else if (item.children != null && !isDeleted(item.client, item.clock)) {
        breakLineAt(item);
        ancestors.push(item);
        item = item.children.first;
      } else {
        for (long clock = item.clock; clock < item.end && !item.text.isEmpty(); clock++) {
          if (!isDeleted(item.client, clock)) {
            text.append(item.text.charAt((int) (clock - item.textClock)));
          }
        }
        item = item.right;
      }
    }
    return text.toString().lines().filter(it -> !it.isEmpty()).collect(Collectors.joining("\n"));
  }

  private void breakLineAt(Item item) {
    if (item.children != null && item.children.isBlock) {
      text.append('\n');
    }
  }

  private boolean isDeleted(long client, long clock) {
    TreeMap<Long, Long> ranges = deleted.get(client);
    Map.Entry<Long, Long> range = ranges == null ? null : ranges.floorEntry(clock);
    return range != null && clock < range.getValue();
  }
}
