package dev.converge.node.access;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.converge.entity.internal.types.Keys;
import dev.converge.node.security.access.Chain;
import dev.converge.node.security.access.Chain.Link;
import java.nio.charset.CharsetEncoder;
import java.sql.SQLException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The changes of one transaction of a {@link GroupFile}. Not thread-safe. */
final class GroupWrites {
  private final StatementCache sql;
  private final GroupReads reads;
  private final long step;
  private final GroupChanges changes;
  private final GroupStep marked;
  private final CharsetEncoder encoder = UTF_8.newEncoder();

  /** Null until it is needed. */
  private @Nullable Boolean hasUnreadable;

  GroupWrites(StatementCache sql, long step, GroupChanges changes, GroupStep marked) {
    this.sql = sql;
    this.reads = new GroupReads(sql, new DeferredMarks()); // a transaction stores those first
    this.step = step;
    this.changes = changes;
    this.marked = marked;
  }

  SortKeys sortKeys() {
    return new SortKeys(sql);
  }

  /** Notes that deleted bytes must be scrubbed, even if the process ends first. */
  void requireScrub() throws SQLException {
    sql.update("INSERT INTO unscrubbed VALUES (NULL)");
  }

  /** Returns the groups that an entity is in. */
  Set<String> readers(String key) throws SQLException {
    return reads.readers(key);
  }

  /**
   * Marks a parent or child as changed, and plans the rewrite of its descendants if that is needed.
   *
   * @param passed see {@link PassedLinks}
   * @param hasOwnReaders see {@link Rewrites#plan}
   * @return whether it has planned one
   */
  boolean setLink(Link found, Set<Link> passed, boolean hasOwnReaders) throws SQLException {
    Set<String> own = found.readers();
    String key = found.key();
    Link link =
        new Link(
            key,
            found.status(),
            own == null ? null : storable(own),
            found.parent(),
            found.inherits());
    Links links = new Links(sql);
    // A write that keeps the link needs only this statement.
    Set<String> kept = passed.isEmpty() ? links.markIfLinked(link, step) : Set.of();
    Link old = kept.isEmpty() ? links.of(key) : link;
    if (link.equals(old) && passed.isEmpty()) {
      // If an ancestor has changed, its rewrite reaches this entity.
      Set<String> groups = kept.isEmpty() ? markEntries(key) : kept;
      changes.groups().addAll(groups);
      marked.changed(key, groups);
      return false;
    }
    Chain after = links.chain(link);
    setReaders(key, after.readers());
    Chain before = links.hasChildren(key) ? links.chain(old) : null;
    links.put(link);
    if (!Objects.equals(old.parent(), link.parent())
        && (before != null || key.equals(link.parent()))) {
      links.noteCycles(key);
    }
    if (before != null) {
      Set<String> rewritten =
          new Rewrites(sql, this).plan(before, after, passed, hasOwnReaders, step);
      changes.groups().addAll(rewritten);
      marked.regrouped(rewritten);
    }
    return before != null;
  }

  /**
   * Withdraws or returns the grants of an entity and its descendants, after its link was set.
   * Unlike a rewrite this cannot wait, since no read checks the source of a group again.
   *
   * @param types those that grant groups, or can be above one that does
   * @param showedChildren {@link #showsChildren} before the link was set
   */
  void hideGrants(String key, Set<String> types, boolean showedChildren) throws SQLException {
    boolean isShown = showsChildren(key);
    Deque<String> left = new ArrayDeque<>(List.of(key));
    while (!left.isEmpty()) {
      String source = left.pop();
      Set<String> users = sql.texts("SELECT user_id FROM granted WHERE source = ?", source);
      String change =
          isShown || users.isEmpty()
              ? "DELETE FROM hidden WHERE source = ?"
              : "INSERT OR IGNORE INTO hidden VALUES (?)";
      if (sql.update(change, source) > 0) {
        changes.users().addAll(users);
      }
      for (String type : isShown == showedChildren ? Set.<String>of() : types) {
        List<String> children = new Links(sql).liveChildren(source, Keys.key(type, ""));
        children.remove(key); // it may be in a cycle
        children.forEach(left::push);
      }
    }
  }

  /** See {@link Chain#showsChildren}. */
  boolean showsChildren(String key) throws SQLException {
    Links links = new Links(sql);
    return links.chain(links.of(key)).showsChildren();
  }

  /**
   * Continues the planned rewrites; returns whether work is left.
   *
   * @param isNew whether one was planned since the last call
   */
  boolean rewriteSome(int entries, boolean isNew) throws SQLException {
    boolean hasMore = new Rewrites(sql, this).run(entries);
    if (hasMore && isNew) {
      changes.departed().add(GroupChanges.UNKNOWN);
    }
    return hasMore;
  }

  /** Marks an entity as changed in its present groups, and returns them. */
  private Set<String> markEntries(String key) throws SQLException {
    return sql.texts(
        "UPDATE entry SET step = ? WHERE entity = ? AND left_at = 0 RETURNING grp", step, key);
  }

  /** Marks an entity as changed, in exactly these groups. */
  void setReaders(String key, Set<String> readers) throws SQLException {
    Set<String> left = markEntries(key);
    Set<String> groups = storable(readers);
    marked.changed(key, groups);
    for (String group : groups) {
      if (!left.remove(group)) {
        sql.update("REPLACE INTO entry VALUES (?, ?, ?, 0)", group, key, step);
        sortKeys().move(key, group, false);
      }
      changes.groups().add(group);
    }
    marked.regrouped(left);
    for (String group : left) {
      sql.update(
          "REPLACE INTO entry VALUES (?, ?, ?, ?)", group, key, step, System.currentTimeMillis());
      sortKeys().move(key, group, true);
      changes.groups().add(group);
      changes.departed().add(Keys.idOf(key));
    }
  }

  /**
   * Puts an unchanged entity into exactly these groups, as of an earlier step.
   *
   * @param isMarked selects the groups in which it counts as changed even if it stays
   * @return the number of entries that it has written
   */
  int rewrite(String key, Set<String> readers, Predicate<String> isMarked, long asOf)
      throws SQLException {
    Set<String> present = readers(key);
    Set<String> changed = new HashSet<>(readers);
    changed.addAll(present);
    changed.removeIf(
        group -> present.contains(group) && readers.contains(group) && !isMarked.test(group));
    int written = 0;
    for (String group : changed) {
      boolean leaves = !readers.contains(group);
      boolean stays = !leaves && present.contains(group);
      written += 1 + (stays ? 0 : sortKeys().move(key, group, leaves));
      sql.update(
          "INSERT INTO entry VALUES (?, ?, ?, ?) ON CONFLICT (grp, entity) DO UPDATE"
              + " SET step = max(step, excluded.step), left_at = excluded.left_at",
          group,
          key,
          asOf,
          leaves ? System.currentTimeMillis() : 0);
      changes.groups().add(group);
      if (leaves) {
        changes.departed().add(Keys.idOf(key));
      }
    }
    return written;
  }

  /** Replaces the groups that an entity grants, by user. */
  void grant(String source, Map<String, Set<String>> grants) throws SQLException {
    Map<String, Set<String>> before = reads.grantedBy(source);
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
    if (hasUnreadable == null || isUnreadable) {
      hasUnreadable = isUnreadable || sql.number("SELECT 1 FROM unreadable LIMIT 1") > 0;
    }
    if (!hasUnreadable) {
      return;
    }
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
