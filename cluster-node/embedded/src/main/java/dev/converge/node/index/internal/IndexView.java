package dev.converge.node.index.internal;

import dev.converge.node.index.IndexQuery;
import dev.converge.node.index.internal.IndexReads.EntityRow;
import dev.converge.node.index.internal.KeyRange.Position;
import dev.converge.pekko.EntityUnavailableException;
import dev.converge.replica.journal.Tables;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/**
 * A built index in one partition, for the duration of one query. Its reads block, and throw {@link
 * EntityUnavailableException} if the file fails or closes.
 *
 * @param owner the partition's indexes
 * @param file their file when the query started
 * @param index the index
 * @param query the query
 * @param isCurrent whether the file included every change that preceded the query
 */
record IndexView(
    PartitionIndexes owner,
    IndexFile file,
    IndexDefinition index,
    IndexQuery query,
    boolean isCurrent) {
  /** The entries that a count reads between two looks at the clock. */
  private static final int COUNT_SLICE = 100_000;

  int number() {
    return file.stored(index).number();
  }

  List<Position> scan(KeyRange range, int limit) {
    return read(connection ->
        IndexReads.scan(connection, number(), range, IndexReads.ALL_IDS, false, limit));
  }

  /** Returns the query's first matches in a range after its cursor. */
  List<Position> first(KeyRange range, int limit) {
    TextQuery text = query.text();
    if (text != null) {
      return read(connection -> search(text, deadline()).scan(connection, query.after(), limit));
    }
    FirstEntries first = new FirstEntries(index, query.selection(), query.after(), limit);
    return read(connection -> {
      first.addAll(range, entries(connection, deadline()));
      return first.inOrder();
    });
  }

  private FirstEntries.Source<SQLException> entries(Connection connection, long deadline) {
    Runnable onRead = until(index, deadline);
    return (range, limit) -> {
      onRead.run();
      return IndexReads.scan(
          connection, number(), range, query.idPrefixes(), query.isDescending(), limit);
    };
  }

  long count(KeyRange range, List<String> prefixes) {
    return read(connection -> IndexReads.count(connection, number(), range, prefixes));
  }

  /** Counts, but gives up at a {@link System#nanoTime}, as timers and closing wait for queries. */
  long countBy(long deadline, KeyRange range, List<String> prefixes) {
    TextQuery text = query.text();
    if (text != null) {
      return read(search(text, deadline)::count);
    }
    if (query.selects()) {
      LongAdder matches = new LongAdder();
      return read(connection -> {
        query
            .selection()
            .visit(
                range,
                entries(connection, deadline),
                _ -> {
                  matches.increment();
                  return true;
                });
        return matches.sum();
      });
    }
    BooleanSupplier isWanted = () -> System.nanoTime() - deadline < 0;
    OptionalLong count =
        read(connection ->
            IndexReads.countWhile(connection, number(), range, prefixes, COUNT_SLICE, isWanted));
    if (count.isEmpty()) {
      throw unavailable(index, "has too many entries in this range to count them in time");
    }
    return count.getAsLong();
  }

  /** Adds the entries of a range to a page of groups, unless that outlasts a deadline. */
  void aggregate(long deadline, KeyRange range, Totals totals) {
    Runnable onRow = until(index, deadline);
    Predicate<byte[]> add =
        key -> {
          onRow.run();
          return totals.add(key);
        };
    read(connection -> {
      if (query.selects()) {
        query
            .selection()
            .visit(range, entries(connection, deadline), entry -> add.test(entry.key()));
      } else {
        IndexReads.visit(connection, number(), range, query.idPrefixes(), add);
      }
      IndexReads.visit(connection, number(), range.repeats(), query.idPrefixes(), add);
      return totals;
    });
    totals.addUnreadable(unreadable(query.idPrefixes()));
  }

  /** Returns the {@link System#nanoTime} at which the query gives up if it starts now. */
  long deadline() {
    return System.nanoTime() + query.timeout().toNanos();
  }

  /** Returns a check that fails a query after a {@link System#nanoTime}. */
  static Runnable until(IndexDefinition index, long deadline) {
    return () -> {
      if (System.nanoTime() - deadline > 0) {
        throw unavailable(index, "has too many entries for this query to read them in time");
      }
    };
  }

  private TextReads search(TextQuery text, long deadline) {
    return new TextReads(
        number(), index.paths().size(), text, query.idPrefixes(), until(index, deadline));
  }

  long unreadable(List<String> prefixes) {
    long all = file.stored(index).unreadable();
    return all == 0 || prefixes.contains("")
        ? all
        : count(EntityEntries.UNREADABLE_MARKERS, prefixes);
  }

  Map<String, EntityRow> rows(List<String> ids, boolean withStates) {
    String type = index.type().name();
    return ids.isEmpty()
        ? Map.of()
        : read(connection -> IndexReads.rows(connection, type, ids, withStates));
  }

  /** Returns the keys and markers of those entities that the index has. */
  List<Position> entriesOf(List<String> ids) {
    int number = number();
    List<Position> entries = new ArrayList<>();
    rows(ids, false)
        .forEach(
            (id, row) -> row.keysIn(number).forEach(key -> entries.add(new Position(key, id))));
    TextQuery text = query.text();
    if (text != null) {
      entries.removeIf(entry -> entry.key()[0] == IndexKeys.TEXT);
      entries.addAll(read(connection -> search(text, deadline()).among(connection, ids)));
    }
    return entries;
  }

  boolean isErased(String id) {
    return owner.partition().database().isErased(index.type().key(id));
  }

  private <T> T read(Tables.Work<T> work) {
    try {
      return file.read(work);
    } catch (SQLException e) {
      owner.rebuildIfDamaged(e);
      throw unavailable(index, "cannot be read: " + e.getMessage());
    }
  }

  static EntityUnavailableException unavailable(IndexDefinition index, String why) {
    return new EntityUnavailableException(
        "index '%s' of entity type '%s' %s; retry, or use another node"
            .formatted(index.name(), index.type().name(), why),
        null);
  }
}
