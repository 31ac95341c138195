package dev.converge.node.access;

import dev.converge.entity.internal.builtin.Document.Status;
import dev.converge.node.security.access.Chain;
import dev.converge.node.security.access.Chain.Link;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Gives the descendants of a changed entity their new groups, a slice at a time. The work is a
 * stack in the {@link GroupFile}, so it survives a restart and takes no heap, and a small move does
 * not wait for an earlier large one. Not thread-safe.
 *
 * <p>Queries of the groups that a rewrite can change wait for its end. No cursor of their users
 * passes the step of the change until then, so rewritten entries can carry that step's number.
 *
 * <p>Entries that stay in those groups get the number too. A device may come from a node that had
 * the same events in another order, and hid the descendants for a while.
 */
final class Rewrites {
  /** Stands for the groups that descendants name themselves. No group's name is empty. */
  static final String ANY_GROUP = "";

  private final StatementCache sql;
  private final GroupWrites writes;
  private final Links links;

  /**
   * The children of one entity that are still to be rewritten.
   *
   * @param depth how far they are below the entity that has changed
   */
  private record Task(long number, String parent, String after, int depth, long step) {}

  Rewrites(StatementCache sql, GroupWrites writes) {
    this.sql = sql;
    this.writes = writes;
    this.links = new Links(sql);
  }

  /**
   * Plans the rewrite below an entity whose link has changed, here or on another node.
   *
   * @param passed see {@link PassedLinks}
   * @param hasOwnReaders whether any descendant may have readers that are not its parent's
   * @return the groups that it concerns
   */
  Set<String> plan(Chain before, Chain after, Set<Link> passed, boolean hasOwnReaders, long step)
      throws SQLException {
    Set<String> former = before.readers();
    Set<String> present = after.readers();
    Set<String> groups = new HashSet<>(former);
    groups.addAll(present);
    if (before.showsChildren() == after.showsChildren()) {
      groups.removeIf(group -> former.contains(group) && present.contains(group));
      if (after.showsChildren()) {
        Set<Link> others = new HashSet<>(passed);
        others.add(before.links().get(0));
        groups.addAll(lostElsewhere(after, others, hasOwnReaders));
      }
    } else if (hasOwnReaders) {
      groups.add(ANY_GROUP);
    }
    // Even without a difference: the entity may have left a tree whose rewrite is in progress.
    long number = push(after.links().get(0).key(), 1, step);
    for (String group : groups) {
      sql.update("INSERT INTO rewritten VALUES (?, ?)", group, number);
    }
    return groups;
  }

  /** Returns the groups that may have lost descendants where the entity had other links. */
  private Set<String> lostElsewhere(Chain chain, Set<Link> others, boolean hasOwnReaders)
      throws SQLException {
    Link link = chain.links().get(0);
    Set<String> groups = new HashSet<>(chain.readers());
    if (others.stream()
        .allMatch(other ->
            other.status() == link.status()
                && other.inherits() == link.inherits()
                && Objects.equals(other.parent(), link.parent()))) {
      groups.removeIf(
          group -> others.stream().allMatch(it -> names(it, group) == names(link, group)));
    } else if (hasOwnReaders) {
      groups.addAll(links.readersBelow(link.key()));
    }
    return groups;
  }

  private static boolean names(Link link, String group) {
    Set<String> readers = link.readers();
    return readers != null && readers.contains(group);
  }

  private long push(String parent, int depth, long step) throws SQLException {
    sql.update("INSERT INTO rewrite VALUES (NULL, ?, '', ?, ?)", parent, depth, step);
    return sql.number("SELECT max(number) FROM rewrite");
  }

  /** Rewrites about this many entries; returns whether work is left. */
  boolean run(int entries) throws SQLException {
    int left = entries;
    for (List<Task> top = top(); !top.isEmpty(); top = top()) {
      if (left <= 0) {
        return true;
      }
      left -= advance(top.get(0), left);
    }
    return false;
  }

  private List<Task> top() throws SQLException {
    List<Task> top = new ArrayList<>();
    sql.query(
        "SELECT number, parent, after, depth, step FROM rewrite ORDER BY number DESC LIMIT 1",
        row ->
            top.add(
                new Task(
                    row.getLong(1),
                    row.getString(2),
                    row.getString(3),
                    row.getInt(4),
                    row.getLong(5))));
    return top;
  }

  /** Rewrites the next children, or ends a task that has none. Returns the work that it did. */
  private int advance(Task task, int budget) throws SQLException {
    List<Link> children = links.children(task.parent(), task.after(), budget);
    if (children.isEmpty()) {
      sql.update("DELETE FROM rewrite WHERE number = ?", task.number());
      sql.update("DELETE FROM rewritten WHERE number = ?", task.number());
      return 1;
    }
    Chain above = links.chain(links.of(task.parent()));
    Link parent =
        above.showsChildren()
            ? new Link(task.parent(), Status.LIVE, above.readers(), null)
            : Link.none(task.parent());
    // A walk that has been round a cycle once has reached all that is below it.
    boolean isRound =
        task.depth() >= above.links().size() && task.parent().equals(above.last().parent());
    long plan =
        sql.number("SELECT number FROM rewrite WHERE depth = 1 ORDER BY number DESC LIMIT 1");
    Set<String> planned = sql.texts("SELECT grp FROM rewritten WHERE number = ?", plan);
    Predicate<String> isMarked = group -> planned.contains(group) || planned.contains(ANY_GROUP);
    int work = 1;
    String last = "";
    for (Link child : children) {
      Set<String> readers = new Chain(List.of(child, parent)).readers();
      work += 1 + writes.rewrite(child.key(), readers, isMarked, task.step());
      if (child.status() == Status.LIVE
          && !(isRound && child.equals(above.last()))
          && links.hasChildren(child.key())) {
        push(child.key(), task.depth() + 1, task.step());
      }
      last = child.key();
      if (work >= budget) {
        break;
      }
    }
    sql.update("UPDATE rewrite SET after = ? WHERE number = ?", last, task.number());
    return work + above.links().size() - 1;
  }
}
