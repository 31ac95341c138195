package dev.converge.node.access;

import dev.converge.entity.internal.builtin.Document.Status;
import dev.converge.node.security.access.Chain;
import dev.converge.node.security.access.Chain.Link;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The links of the parents and children in a {@link GroupFile}. With them, the readers of a moved
 * entity's descendants follow without reading any state. Not thread-safe.
 */
final class Links {
  private static final String COLUMNS = "entity, status, readers, parent";
  private static final String VALUES = "(?1, ?2, iif(?3, ?4, NULL), nullif(?5, ''))";

  /** No group's name contains a control character. A leading one marks readers that extend. */
  private static final String SEPARATOR = "\n";

  private final StatementCache sql;

  Links(StatementCache sql) {
    this.sql = sql;
  }

  Link of(String key) throws SQLException {
    List<Link> found = select("SELECT " + COLUMNS + " FROM link WHERE entity = ?", key);
    return found.isEmpty() ? Link.none(key) : found.get(0);
  }

  Chain chain(Link entity) throws SQLException {
    Chain.Walk walk = new Chain.Walk(Chain.of(entity));
    for (String key = walk.missing(); key != null; key = walk.missing()) {
      walk.add(of(key));
    }
    return walk.chain();
  }

  /** Notes a cycle that an entity's new parent closes, and forgets those that have ended. */
  void noteCycles(String moved) throws SQLException {
    for (String key : cycles()) {
      if (!isOwnAncestor(key)) {
        sql.update("DELETE FROM cycle WHERE entity = ?", key);
      }
    }
    if (isOwnAncestor(moved)) {
      sql.update("REPLACE INTO cycle VALUES (?)", moved);
    }
  }

  /** Returns one entity of each cycle of parents. */
  List<String> cycles() throws SQLException {
    return keys("SELECT entity FROM cycle");
  }

  private boolean isOwnAncestor(String key) throws SQLException {
    return sql.number(
            "WITH RECURSIVE above (entity) AS (SELECT parent FROM link WHERE entity = ?1"
                + " UNION SELECT parent FROM link JOIN above USING (entity))"
                + " SELECT 1 FROM above WHERE entity = ?1",
            key)
        > 0;
  }

  /** Returns the groups that an entity's descendants name themselves. */
  List<String> readersBelow(String key) throws SQLException {
    return keys(
            "WITH RECURSIVE below (entity, readers) AS (SELECT ?, NULL UNION"
                + " SELECT link.entity, link.readers FROM below JOIN link ON parent = below.entity)"
                + " SELECT DISTINCT readers FROM below WHERE readers IS NOT NULL",
            key)
        .stream()
        .flatMap(readers -> Stream.of(readers.split(SEPARATOR)))
        .filter(group -> !group.isEmpty())
        .toList();
  }

  /** Returns an entity's children of a type that are not deleted. */
  List<String> liveChildren(String key, String typePrefix) throws SQLException {
    return keys(
        "SELECT entity FROM link WHERE parent = ?1 AND entity >= ?2 AND entity <= ?2 || x'FF'"
            + " AND status = 'LIVE'",
        key,
        typePrefix);
  }

  void put(Link link) throws SQLException {
    String key = link.key();
    if (link.status() == Status.ABSENT) {
      sql.update("DELETE FROM link WHERE entity = ?", key);
      return;
    }
    sql.update("REPLACE INTO link VALUES " + VALUES, valuesOf(link).toArray());
  }

  /** Marks an entity as changed in its groups, and returns them; none unless it has this link. */
  Set<String> markIfLinked(Link link, long step) throws SQLException {
    List<Object> values = new ArrayList<>(valuesOf(link));
    values.add(step);
    return sql.texts(
        "UPDATE entry SET step = ?6 WHERE entity = ?1 AND left_at = 0"
            + (" AND (SELECT " + COLUMNS + " FROM link WHERE entity = ?1) IS " + VALUES)
            + " RETURNING grp",
        values.toArray());
  }

  private static List<Object> valuesOf(Link link) {
    Set<String> readers = link.readers();
    String parent = link.parent();
    return List.of(
        link.key(),
        link.status().name(),
        readers == null ? 0 : 1,
        readers == null ? "" : (link.inherits() ? SEPARATOR : "") + String.join(SEPARATOR, readers),
        parent == null ? "" : parent);
  }

  boolean hasChildren(String key) throws SQLException {
    return sql.number("SELECT 1 FROM link WHERE parent = ? LIMIT 1", key) > 0;
  }

  /** Returns a page of an entity's children, by key. */
  List<Link> children(String key, String after, int limit) throws SQLException {
    return select(
        "SELECT " + COLUMNS + " FROM link WHERE parent = ? AND entity > ? ORDER BY entity LIMIT ?",
        key,
        after,
        limit);
  }

  /** Returns the keys of a parent's live children of a type that inherit or name a group. */
  List<String> children(String key, String group, String typePrefix, String after, int limit)
      throws SQLException {
    return keys(
        "SELECT entity FROM link WHERE parent = ?1 AND entity > ?2 || ?3 AND entity <= ?2 || x'FF'"
            + " AND status = 'LIVE' AND (readers IS NULL OR instr(readers, ?4) = 1"
            + " OR instr(?4 || readers || ?4, ?4 || ?5 || ?4))"
            + " ORDER BY entity LIMIT ?6",
        key,
        typePrefix,
        after,
        SEPARATOR,
        group,
        limit);
  }

  /** Returns a page of the deleted documents, by key. */
  List<Link> deleted(String after, int limit) throws SQLException {
    return select(
        "SELECT "
            + COLUMNS
            + " FROM link INDEXED BY link_deleted WHERE status = 'DELETED' AND entity > ?"
            + " ORDER BY entity LIMIT ?",
        after,
        limit);
  }

  /** Returns a page of the parents with a key prefix that have children, but no link themselves. */
  List<String> absentParents(String prefix, String after, int limit) throws SQLException {
    return keys(
        "SELECT parent FROM link child WHERE parent >= max(?1, ?2) AND parent <> ?2"
            + " AND parent <= ?1 || x'FF' GROUP BY parent"
            + " HAVING NOT EXISTS (SELECT 1 FROM link WHERE entity = child.parent)"
            + " ORDER BY parent LIMIT ?3",
        prefix,
        after,
        limit);
  }

  /** Returns a page of the entities with a key prefix whose parents could never be read. */
  List<String> unknown(String prefix, String after, int limit) throws SQLException {
    return keys(
        "SELECT entity FROM unreadable WHERE entity >= max(?1, ?2) AND entity <> ?2"
            + " AND entity <= ?1 || x'FF'"
            + " AND NOT EXISTS (SELECT 1 FROM link WHERE link.entity = unreadable.entity)"
            + " ORDER BY entity LIMIT ?3",
        prefix,
        after,
        limit);
  }

  private List<String> keys(String query, Object... values) throws SQLException {
    List<String> keys = new ArrayList<>();
    sql.query(query, row -> keys.add(row.getString(1)), values);
    return keys;
  }

  /** Returns whether an entity has a child of a type that is not deleted. */
  boolean hasLiveChild(String key, String typePrefix) throws SQLException {
    return sql.number(
            "SELECT 1 FROM link WHERE parent = ?1 AND entity >= ?2 AND entity <= ?2 || x'FF'"
                + " AND status = 'LIVE' LIMIT 1",
            key,
            typePrefix)
        > 0;
  }

  /** Returns whether {@link Rewrites} has work left that concerns any of these groups. */
  boolean isRewriting(Set<String> groups) throws SQLException {
    if (groups.isEmpty() || sql.number("SELECT max(number) FROM rewrite") == 0) {
      return false;
    }
    List<String> names = new ArrayList<>(groups);
    names.add(Rewrites.ANY_GROUP);
    for (String group : names) {
      if (sql.number("SELECT 1 FROM rewritten WHERE grp = ? LIMIT 1", group) > 0) {
        return true;
      }
    }
    return false;
  }

  private List<Link> select(String query, Object... values) throws SQLException {
    List<Link> links = new ArrayList<>();
    sql.query(query, row -> links.add(link(row)), values);
    return links;
  }

  private static Link link(ResultSet row) throws SQLException {
    String readers = row.getString(3);
    Set<String> groups = null;
    boolean inherits = readers == null || readers.startsWith(SEPARATOR);
    if (readers != null) {
      readers = readers.substring(inherits ? 1 : 0);
      groups = readers.isEmpty() ? Set.of() : Set.of(readers.split(SEPARATOR, -1));
    }
    return new Link(
        row.getString(1), Status.valueOf(row.getString(2)), groups, row.getString(4), inherits);
  }
}
