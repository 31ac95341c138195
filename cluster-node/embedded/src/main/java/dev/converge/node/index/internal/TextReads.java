package dev.converge.node.index.internal;

import dev.converge.node.index.internal.KeyRange.Position;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * One search in the {@link TextTables} of a file.
 *
 * @param index the number of the index in that file
 * @param columns the number of its columns
 * @param prefixes those of the ids that may match
 * @param onRow runs for each row that is read, and ends the search by throwing
 */
public record TextReads(
    int index, int columns, TextQuery query, List<String> prefixes, Runnable onRow) {
  private static final int CANDIDATES_PER_MATCH = 10;

  /** Returns the first matches after a position, without reading the others. */
  public List<Position> scan(Connection connection, @Nullable Position after, int limit)
      throws SQLException {
    if (query.words().isEmpty()) {
      return List.of();
    }
    List<Position> found = new ArrayList<>();
    Predicate<Position> collect =
        match -> {
          // Ties arrive in no order that other nodes share, so the last one is read completely.
          if (found.size() >= limit && TextRank.rankOf(match) != TextRank.rankOf(found.getLast())) {
            return false;
          }
          if (after == null || Position.ORDER.compare(match, after) > 0) {
            found.add(match);
          }
          return true;
        };
    int first = after == null ? 0 : TextRank.tierOf(after);
    for (int tier = first; tier < columns && found.size() < limit; tier++) {
      long rank = after != null && tier == first ? TextRank.rankOf(after) : 0;
      OptionalLong rest =
          visitFiltered(
              connection, tier, rank << TextTables.TIE_BITS, CANDIDATES_PER_MATCH * limit, collect);
      if (rest.isPresent()) {
        visit(connection, tier, rest.getAsLong(), collect);
      }
    }
    return found.stream().sorted(Position.ORDER).limit(limit).toList();
  }

  public long count(Connection connection) throws SQLException {
    if (query.words().isEmpty()) {
      return 0;
    }
    boolean needsIds = !prefixes.contains("");
    String sql = needsIds ? matches("id") : "SELECT 1 FROM text_%s(?)".formatted(index);
    try (PreparedStatement select = connection.prepareStatement(sql)) {
      select.setString(1, query.upTo(columns - 1));
      long count = 0;
      try (ResultSet rows = select.executeQuery()) {
        while (rows.next()) {
          onRow.run();
          count += !needsIds || isInScope(rows.getString(2)) ? 1 : 0;
        }
      }
      return count;
    }
  }

  /** Passes the matches of a tier from a place on to a visitor, until that returns false. */
  private void visit(Connection connection, int tier, long from, Predicate<Position> visitor)
      throws SQLException {
    try (PreparedStatement select = ordered(connection, "id", query.ofTier(tier), from);
        ResultSet rows = select.executeQuery()) {
      boolean isWanted = true;
      while (isWanted && rows.next()) {
        onRow.run();
        String id = rows.getString(2);
        long rank = rows.getLong(1) >>> TextTables.TIE_BITS;
        isWanted = !isInScope(id) || visitor.test(TextRank.position(tier, rank, id));
      }
    }
  }

  /**
   * Works like {@link #visit}, by filtering at most so many matches of shorter prefixes. FTS5 reads
   * all matches of a prefix that is not indexed before it returns the first. A frequent prefix
   * fills its page here, and a rare one is cheap to read completely.
   *
   * @return the place from which {@link #visit} must continue; empty if the tier is finished
   */
  private OptionalLong visitFiltered(
      Connection connection, int tier, long from, int candidates, Predicate<Position> visitor)
      throws SQLException {
    TextQuery wider = query.withIndexedPrefixes();
    if (wider.equals(query)) {
      return OptionalLong.of(from);
    }
    try (PreparedStatement select =
            ordered(connection, "id, entity.words", wider.upTo(tier), from);
        ResultSet rows = select.executeQuery()) {
      for (int left = candidates; rows.next(); left--) {
        if (left == 0) {
          return OptionalLong.of(rows.getLong(1));
        }
        onRow.run();
        Optional<Position> match =
            query
                .position(rows.getString(2), rows.getString(3), columns)
                .filter(one -> TextRank.tierOf(one) == tier && isInScope(one.id()));
        if (match.isPresent() && !visitor.test(match.get())) {
          break;
        }
      }
      return OptionalLong.empty();
    }
  }

  private PreparedStatement ordered(
      Connection connection, String selected, String expression, long from) throws SQLException {
    PreparedStatement select =
        connection.prepareStatement(matches(selected) + " WHERE hit.rowid >= ? ORDER BY hit.rowid");
    select.setString(1, expression);
    select.setLong(2, from);
    return select;
  }

  private String matches(String selected) {
    return "SELECT place, %s FROM text_%s(?) AS hit CROSS JOIN words_%s AS entity ON place = hit.rowid"
        .formatted(selected, index, index);
  }

  private boolean isInScope(String id) {
    return prefixes.stream().anyMatch(id::startsWith);
  }

  /** Returns the matches among these entities, at a cost that does not depend on any other. */
  public List<Position> among(Connection connection, List<String> ids) throws SQLException {
    List<Position> found = new ArrayList<>();
    String sql = "SELECT words FROM words_" + index + " WHERE id = ?";
    try (PreparedStatement select = connection.prepareStatement(sql)) {
      for (String id : ids) {
        select.setString(1, id);
        try (ResultSet row = select.executeQuery()) {
          if (row.next()) {
            query.position(id, row.getString(1), columns).ifPresent(found::add);
          }
        }
      }
    }
    return found;
  }
}
