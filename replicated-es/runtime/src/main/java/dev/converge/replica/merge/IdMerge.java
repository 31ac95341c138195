package dev.converge.replica.merge;

import dev.converge.replica.sql.IdOrder;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.function.Supplier;

/**
 * Merges disjoint lists of ids that are sorted in {@link IdOrder}. Each source is read in pages
 * that start near its share of the result and double, so the ids read stay within a small multiple
 * of the limit, plus a few for each source.
 */
public final class IdMerge {
  /** Ids beyond a source's even share, which spare most sources a second query. */
  private static final int SLACK = 8;

  private IdMerge() {}

  /** A sorted list of ids. */
  public interface Source {
    /** Returns {@code limit} ids after {@code after}, or fewer at the end of the list. */
    List<String> page(String after, int limit);

    /** Works like {@link #page}, but may begin at once, so that sources are read in parallel. */
    default Supplier<List<String>> later(String after, int limit) {
      return () -> page(after, limit);
    }
  }

  /** Returns the first {@code limit} ids after {@code after} of all sources together. */
  public static List<String> first(List<Source> sources, String after, int limit) {
    if (sources.size() == 1) {
      return sources.get(0).page(after, limit);
    }
    List<String> ids = new ArrayList<>();
    if (limit < 1) {
      return ids;
    }
    int share = (int) Math.min(limit, 5L * limit / (4L * sources.size()) + SLACK);
    PriorityQueue<Cursor> cursors =
        new PriorityQueue<>(Comparator.comparing(Cursor::id, IdOrder.BY_CODE_POINT));
    List<Supplier<List<String>>> pages =
        sources.stream().map(it -> it.later(after, share)).toList();
    for (int i = 0; i < sources.size(); i++) {
      Cursor cursor = new Cursor(sources.get(i));
      if (cursor.begin(pages.get(i).get(), share)) {
        cursors.add(cursor);
      }
    }
    while (ids.size() < limit && !cursors.isEmpty()) {
      Cursor cursor = cursors.remove();
      ids.add(cursor.id());
      if (ids.size() < limit && cursor.advance(limit - ids.size())) {
        cursors.add(cursor);
      }
    }
    return ids;
  }

  /** The position in one source. */
  private static final class Cursor {
    private final Source source;
    private List<String> page = List.of();
    private int requested;
    private int index;

    Cursor(Source source) {
      this.source = source;
    }

    String id() {
      return page.get(index);
    }

    private boolean read(String after, int limit) {
      return begin(source.page(after, limit), limit);
    }

    /** Moves to the start of a page; returns false if it is empty. */
    boolean begin(List<String> next, int limit) {
      page = next;
      requested = limit;
      index = 0;
      return !page.isEmpty();
    }

    /** Moves to the next id; returns false at the end of the source. */
    boolean advance(int stillWanted) {
      if (index + 1 < page.size()) {
        index++;
        return true;
      }
      return page.size() == requested && read(id(), (int) Math.min(stillWanted, 2L * requested));
    }
  }
}
