package dev.converge.node.access;

import dev.converge.crdt.clock.VersionVector;
import dev.converge.node.changes.KeyPage;
import dev.converge.node.changes.KeySelection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiConsumer;

/**
 * The queries of one snapshot of a {@link GroupFile}. Each reads only the entries of the given
 * groups or entities, whatever else the file holds. Not thread-safe.
 */
final class GroupReads {
  private final StatementCache sql;
  private final DeferredMarks deferred;

  /**
   * The groups that documents grant to a user.
   *
   * @param at positions that cover the events which have granted or withdrawn any
   */
  record Grants(Set<String> groups, VersionVector at) {
    static Grants union(List<Grants> parts) {
      Set<String> groups = new HashSet<>();
      VersionVector at = VersionVector.empty();
      for (Grants part : parts) {
        groups.addAll(part.groups());
        at = at.merge(part.at());
      }
      return new Grants(Set.copyOf(groups), at);
    }
  }

  GroupReads(StatementCache sql, DeferredMarks deferred) {
    this.sql = sql;
    this.deferred = deferred;
  }

  Links links() {
    return new Links(sql);
  }

  SortKeys sortKeys() {
    return new SortKeys(sql);
  }

  /** Returns the number of the last open request for a scrub; 0 if there is none. */
  long lastUnscrubbed() throws SQLException {
    return sql.number("SELECT max(number) FROM unscrubbed");
  }

  Grants grants(String user) throws SQLException {
    return new Grants(
        sql.texts("SELECT grp FROM granted WHERE user_id = ? AND source NOT IN hidden", user),
        GroupFile.positions(sql.text("SELECT granted_at FROM progress")));
  }

  /** Returns the groups of a user whose sources have this as their first deleted ancestor. */
  Set<String> hiddenGrants(String user, String deleted) throws SQLException {
    Set<String> groups = new HashSet<>();
    for (String source :
        sql.texts("SELECT source FROM granted WHERE user_id = ? AND source IN hidden", user)) {
      if (links().chain(links().of(source)).last().key().equals(deleted)) {
        groups.addAll(
            sql.texts("SELECT grp FROM granted WHERE user_id = ? AND source = ?", user, source));
      }
    }
    return groups;
  }

  /** Returns the first grants of these groups, by group and user. */
  List<GroupQuery.Grant> grantsOf(Set<String> groups, int limit) throws SQLException {
    List<GroupQuery.Grant> found = new ArrayList<>();
    for (String group : new TreeSet<>(groups)) {
      sql.query(
          "SELECT user_id, source FROM granted WHERE grp = ? AND source NOT IN hidden"
              + " ORDER BY user_id, source LIMIT ?",
          row -> found.add(new GroupQuery.Grant(group, row.getString(1), row.getString(2))),
          group,
          limit - found.size());
    }
    return found;
  }

  /** Returns the groups that an entity grants, by user, even if they are hidden. */
  Map<String, Set<String>> grantedBy(String source) throws SQLException {
    Map<String, Set<String>> grants = new HashMap<>();
    sql.query(
        "SELECT user_id, grp FROM granted WHERE source = ?",
        row -> {
          grants.computeIfAbsent(row.getString(1), _ -> new HashSet<>()).add(row.getString(2));
          return true;
        },
        source);
    return grants;
  }

  /** Returns a new set of the groups that an entity is in. */
  Set<String> readers(String key) throws SQLException {
    return sql.texts("SELECT grp FROM entry WHERE entity = ? AND left_at = 0", key);
  }

  /** Returns those of some entities that are in none of these groups. */
  List<String> outside(Set<String> groups, Collection<String> keys) throws SQLException {
    List<String> outside = new ArrayList<>();
    for (String key : keys) {
      if (Collections.disjoint(groups, readers(key))) {
        outside.add(key);
      }
    }
    return outside;
  }

  boolean isUnreadable(String key) throws SQLException {
    return sql.number("SELECT 1 FROM unreadable WHERE entity = ?", key) > 0;
  }

  /** Returns a page of the entities whose state could not be read in full. */
  KeyPage unreadable(String after, int limit) throws SQLException {
    return KeyPage.first(
        sql.texts(
            "SELECT entity FROM unreadable WHERE entity > ? ORDER BY entity LIMIT ?", after, limit),
        after,
        limit);
  }

  /** Lists the wanted entities that are in any of these groups. */
  KeyPage all(Set<String> groups, KeySelection want, String after, int limit) throws SQLException {
    List<String> found = new ArrayList<>();
    visit(groups, want, after, limit, (key, _) -> found.add(key));
    return KeyPage.first(found, after, limit);
  }

  /**
   * Visits each pair of a wanted key and one of these groups once.
   *
   * @param limit the most keys of each group and prefix
   */
  void visit(
      Set<String> groups,
      KeySelection want,
      String after,
      int limit,
      BiConsumer<String, String> visitor)
      throws SQLException {
    if (groups.isEmpty()) {
      return;
    }
    String outer = null;
    for (String prefix : want.prefixes()) {
      if (outer != null && prefix.startsWith(outer)) {
        continue;
      }
      outer = prefix;
      for (String group : groups) {
        // UTF-8 never contains the byte FF, so prefix + FF sorts after all keys with that prefix.
        sql.texts(
                "SELECT entity FROM entry WHERE grp = ?1 AND entity >= max(?2, ?3) AND entity <> ?3"
                    + " AND entity <= ?2 || x'FF' AND left_at = 0 ORDER BY entity LIMIT ?4",
                group,
                prefix,
                after,
                limit)
            .forEach(key -> visitor.accept(key, group));
      }
    }
    KeySelection byPrefix = new KeySelection(KeySelection.NOTHING.keys(), want.prefixes());
    for (String key : want.keys()) {
      if (!byPrefix.has(key)) {
        readers(key).stream().filter(groups::contains).forEach(group -> visitor.accept(key, group));
      }
    }
  }

  /** Lists the wanted entities that changed in these groups, or left one, after a cursor. */
  KeyPage changed(
      Set<String> groups, VersionVector position, KeySelection want, String after, int limit)
      throws SQLException {
    long last = sql.number("SELECT max(number) FROM step");
    long covered = lastCovered(position, last);
    List<String> found = deferred.changed(groups, position, want);
    if (covered == last) {
      return KeyPage.first(found, after, limit);
    }
    for (String group : groups) {
      int full = found.size() + limit;
      sql.query(
          "SELECT entity FROM entry INDEXED BY entry_by_step WHERE grp = ? AND step > ?"
              + " AND step <= ? AND entity > ? ORDER BY entity",
          row -> {
            String key = row.getString(1);
            if (want.has(key)) {
              found.add(key);
            }
            return found.size() < full;
          },
          group,
          covered,
          last,
          after);
    }
    return KeyPage.first(found, after, limit);
  }

  /** Returns whether a cursor is older than the step in which all entities were first indexed. */
  boolean isBuiltAfter(VersionVector position) throws SQLException {
    String upTo = sql.text("SELECT up_to FROM step WHERE number = 1");
    return !upTo.isEmpty() && !position.covers(GroupFile.positions(upTo));
  }

  /** Finds the last kept step that a cursor covers; 0 if there is none. */
  private long lastCovered(VersionVector position, long last) throws SQLException {
    long low = 0;
    long high = last + 1;
    // Most cursors are recent, so the search gallops back from the end before it bisects.
    for (long stride = 1; high - low > 1; stride = Math.min(2 * stride, last)) {
      long probe = Math.max(high - stride, (low + high) / 2);
      String upTo =
          sql.text("SELECT up_to FROM step WHERE number <= ? ORDER BY number DESC LIMIT 1", probe);
      if (upTo.isEmpty() || position.covers(GroupFile.positions(upTo))) {
        low = probe;
      } else {
        high = probe;
      }
    }
    return sql.number("SELECT max(number) FROM step WHERE number <= ?", low);
  }
}
