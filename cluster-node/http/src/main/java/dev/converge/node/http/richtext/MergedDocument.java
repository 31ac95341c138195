package dev.converge.node.http.richtext;

import dev.converge.node.http.richtext.Item.Branch;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Puts items into the order that Yjs gives them (YATA). They may come in any order, and overlap. As
 * in Yjs, an item whose predecessor or neighbour is missing stays out, with its client's later
 * ones.
 */
final class MergedDocument {
  private final Map<String, Branch> roots = new HashMap<>();
  private final Map<Long, TreeMap<Long, Item>> placed = new HashMap<>();
  private final Map<Long, Deque<Item>> waiting = new HashMap<>();
  private final Budget budget;

  MergedDocument(List<Item> items, Budget budget) {
    this.budget = budget;
    for (Item item : items.stream().sorted(Comparator.comparingLong(it -> it.clock)).toList()) {
      waiting.computeIfAbsent(item.client, _ -> new ArrayDeque<>()).add(item);
    }
    Map<Long, List<Long>> blockedBy = new HashMap<>();
    Deque<Long> due = new ArrayDeque<>(waiting.keySet());
    while (!due.isEmpty()) {
      long client = due.remove();
      long before = endOf(client);
      advance(client)
          .ifPresent(
              it -> blockedBy.computeIfAbsent(it.client(), _ -> new ArrayList<>()).add(client));
      if (endOf(client) > before && blockedBy.containsKey(client)) {
        due.addAll(blockedBy.remove(client));
      }
    }
  }

  Branch root(String name) {
    return roots.computeIfAbsent(name, _ -> new Branch(true));
  }

  /** Places the items of a client, and returns the id for which the next one waits. */
  private Optional<ItemId> advance(long client) {
    Deque<Item> items = Objects.requireNonNull(waiting.get(client));
    while (!items.isEmpty() && items.element().clock <= endOf(client)) {
      budget.spend(1);
      Item item = items.element();
      long end = endOf(client);
      if (item.end > end) {
        Optional<ItemId> missing =
            Stream.of(item.origin, item.rightOrigin, item.parentId)
                .filter(id -> id != null && (id.clock() < 0 || id.clock() >= endOf(id.client())))
                .findAny();
        if (missing.isPresent()) {
          return missing;
        }
        place(item.clock < end ? item.from(end) : item);
      }
      items.remove();
    }
    return Optional.empty();
  }

  private long endOf(long client) {
    Map.Entry<Long, Item> last = itemsOf(client).lastEntry();
    return last == null ? 0 : last.getValue().end;
  }

  private TreeMap<Long, Item> itemsOf(long client) {
    return placed.computeIfAbsent(client, _ -> new TreeMap<>());
  }

  private Item find(ItemId id) {
    return Objects.requireNonNull(itemsOf(id.client()).floorEntry(id.clock())).getValue();
  }

  /** Makes an item begin at a clock, if one has that clock. */
  private void split(long client, long clock) {
    Item item = find(new ItemId(client, clock));
    if (item.clock < clock && clock < item.end) {
      Item part = item.from(clock);
      item.end = clock;
      item.right = part;
      itemsOf(client).put(clock, part);
    }
  }

  private void place(Item item) {
    if (item.origin != null) {
      split(item.origin.client(), item.origin.clock() + 1);
    }
    if (item.rightOrigin != null) {
      split(item.rightOrigin.client(), item.rightOrigin.clock());
    }
    Item left = item.origin == null ? null : find(item.origin);
    Item right = item.rightOrigin == null ? null : find(item.rightOrigin);
    Branch parent = parentOf(item, left, right);
    item.parent = parent;
    if (parent != null) {
      Item previous = previousOf(item, parent, left, right);
      if (previous == null) {
        item.right = parent.first;
        parent.first = item;
      } else {
        item.right = previous.right;
        previous.right = item;
      }
    }
    itemsOf(item.client).put(item.clock, item);
  }

  private @Nullable Branch parentOf(Item item, @Nullable Item left, @Nullable Item right) {
    if (item.isEntry || (right != null && right.parent == null)) {
      return null;
    }
    Item neighbour = left != null ? left : right;
    if (neighbour != null) {
      return neighbour.parent;
    }
    if (item.parentId != null) {
      return find(item.parentId).children;
    }
    return item.root == null ? null : root(item.root);
  }

  /** Passes those of the concurrent insertions between an item's neighbours that precede it. */
  @SuppressWarnings("ReferenceEquality") // items have an identity
  private @Nullable Item previousOf(
      Item item, Branch parent, @Nullable Item left, @Nullable Item right) {
    Item previous = left;
    Set<Item> passed = new HashSet<>();
    Set<Item> undecided = new HashSet<>();
    Item other = left == null ? parent.first : left.right;
    for (; other != null && other != right; other = other.right) {
      budget.spend(1);
      passed.add(other);
      undecided.add(other);
      boolean precedes;
      if (Objects.equals(item.origin, other.origin)) {
        precedes = other.client < item.client;
        if (!precedes && Objects.equals(item.rightOrigin, other.rightOrigin)) {
          break;
        }
      } else if (other.origin != null && passed.contains(find(other.origin))) {
        precedes = !undecided.contains(find(other.origin));
      } else {
        break;
      }
      if (precedes) {
        previous = other;
        undecided = new HashSet<>();
      }
    }
    return previous;
  }
}
