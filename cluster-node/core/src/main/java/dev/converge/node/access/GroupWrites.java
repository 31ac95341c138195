package dev.converge.node.access;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.converge.pekko.wire.Keys;
import java.nio.charset.CharsetEncoder;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/** The changes of one transaction of a {@link GroupFile}. Not thread-safe. */
final class GroupWrites {
  private final StatementCache sql;
  private final long step;
  private final GroupChanges changes;
  private final CharsetEncoder encoder = UTF_8.newEncoder();

  GroupWrites(StatementCache sql, long step, GroupChanges changes) {
    this.sql = sql;
    this.step = step;
    this.changes = changes;
  }

  /** Returns the groups that an entity is in. */
  Set<String> readers(String key) throws SQLException {
    return new GroupReads(sql).readers(key);
  }

  /** Returns the groups of the entities that follow one; none if it is a deleted document. */
  Set<String> readersOfFollowers(String key) throws SQLException {
    return isDeleted(key) ? Set.of() : readers(key);
  }

  private boolean isDeleted(String key) throws SQLException {
    return !sql.texts("SELECT entity FROM deleted WHERE entity = ?", key).isEmpty();
  }

  /** Notes whether a document is deleted; returns whether that has changed. */
  boolean setDeleted(String key, boolean isDeleted) throws SQLException {
    if (isDeleted == isDeleted(key)) {
      return false;
    }
    sql.update(
        isDeleted ? "INSERT INTO deleted VALUES (?)" : "DELETE FROM deleted WHERE entity = ?", key);
    return true;
  }

  /** Marks an entity as changed, in exactly these groups; returns whether they are other ones. */
  boolean setReaders(String key, Set<String> readers) throws SQLException {
    Set<String> left = readers(key);
    boolean hasEntered = false;
    for (String group : storable(readers)) {
      if (left.remove(group)) {
        sql.update("UPDATE entry SET step = ? WHERE grp = ? AND entity = ?", step, group, key);
      } else {
        hasEntered = true;
        sql.update("REPLACE INTO entry VALUES (?, ?, ?, 0)", group, key, step);
      }
      changes.groups().add(group);
    }
    for (String group : left) {
      sql.update(
          "REPLACE INTO entry VALUES (?, ?, ?, ?)", group, key, step, System.currentTimeMillis());
      changes.groups().add(group);
      changes.departed().add(Keys.idOf(key));
    }
    return hasEntered || !left.isEmpty();
  }

  /** Replaces the groups that an entity grants, by user. */
  void grant(String source, Map<String, Set<String>> grants) throws SQLException {
    Map<String, Set<String>> before = new HashMap<>();
    sql.query(
        "SELECT user_id, grp FROM granted WHERE source = ?",
        row -> {
          before.computeIfAbsent(row.getString(1), user -> new HashSet<>()).add(row.getString(2));
          return true;
        },
        source);
    Set<String> users = storable(grants.keySet());
    users.addAll(before.keySet());
    for (String user : users) {
      Set<String> groups = storable(grants.getOrDefault(user, Set.of()));
      if (!groups.equals(before.getOrDefault(user, Set.of()))) {
        changes.users().add(user);
        sql.update("DELETE FROM granted WHERE source = ? AND user_id = ?", source, user);
        for (String group : groups) {
          sql.update("INSERT INTO granted VALUES (?, ?, ?)", user, group, source);
        }
      }
    }
  }

  /**
   * Notes whether an entity has to be read again by the next process, which may have other code.
   */
  void setUnreadable(String key, boolean isUnreadable) throws SQLException {
    sql.update(
        isUnreadable
            ? "REPLACE INTO unreadable VALUES (?)"
            : "DELETE FROM unreadable WHERE entity = ?",
        key);
  }

  /** Leaves out names with unpaired surrogates, which the file would store as other names. */
  private Set<String> storable(Set<String> names) {
    Set<String> valid = new HashSet<>(names);
    valid.removeIf(name -> !encoder.canEncode(name));
    return valid;
  }
}
