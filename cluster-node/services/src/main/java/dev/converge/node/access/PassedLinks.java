package dev.converge.node.access;

import dev.converge.crdt.clock.VersionVector;
import dev.converge.entity.internal.builtin.Document;
import dev.converge.entity.internal.builtin.Document.Status;
import dev.converge.entity.internal.builtin.DocumentEvent;
import dev.converge.entity.internal.types.Keys;
import dev.converge.node.derived.PendingChanges;
import dev.converge.node.security.access.AccessRules;
import dev.converge.node.security.access.Chain.Link;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.ReadLevel;
import dev.converge.pekko.SessionToken;
import dev.converge.replica.Partition;
import dev.converge.replica.wire.LogEntry;
import dev.converge.replica.wire.LogRow;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Finds the other links that a parent's new events may have given it on another node. Its present
 * state does not show a move that has lost a conflict, or a deletion that is already undone, but a
 * device may have dropped the descendants because of them. Not thread-safe; blocks.
 */
final class PassedLinks {
  private static final int PAGE = 100;
  private static final long PAGE_BYTES = 1 << 20;

  private final GroupFile file;
  private final Partition partition;
  private final AccessRules rules;

  /** The former links of parents whose state was ahead of their update, kept for the next one. */
  private final Map<String, Link> replacedEarly = new HashMap<>();

  PassedLinks(GroupFile file, Partition partition, AccessRules rules) {
    this.file = file;
    this.partition = partition;
    this.rules = rules;
  }

  /**
   * Returns the links for the rows up to {@code reached} that the file lacks. If those are unknown,
   * it assumes that they have hidden everything.
   */
  Set<Link> of(
      EntityType<?, ?, ?> type,
      String key,
      Object state,
      PendingChanges.@Nullable Change change,
      VersionVector reached) {
    if (!rules.isParent(type.name()) || file.upTo().covers(reached)) {
      return Set.of();
    }
    Link early = replacedEarly.remove(key);
    try {
      if (!file.read(reads -> reads.links().hasChildren(key))
          || link(key, state).status() != Status.LIVE) {
        return Set.of();
      }
      if (change == null) {
        return Set.of(Link.none(key));
      }
      Set<Link> passed = ofRows(type, key, state, change.firstPosition(), reached);
      if (early != null) {
        passed.add(early);
      }
      passed.remove(link(key, state));
      return passed;
    } catch (SQLException | RuntimeException unreadable) {
      return Set.of(Link.none(key));
    }
  }

  private Set<Link> ofRows(
      EntityType<?, ?, ?> type, String key, Object present, long first, VersionVector reached)
      throws SQLException {
    Set<Link> links = new HashSet<>();
    for (List<LogRow> page = rows(key, first - 1);
        !page.isEmpty();
        page = rows(key, page.getLast().position())) {
      List<LogRow> due =
          page.stream().takeWhile(row -> row.lsn() <= reached.get(row.origin())).toList();
      add(type, key, present, due, links);
      if (due.size() < page.size()) {
        replacedEarly.put(key, file.read(reads -> reads.links().of(key)));
        break;
      }
    }
    return links;
  }

  /** A document's event names its effect, whereas that of another type depends on the state. */
  private void add(
      EntityType<?, ?, ?> type, String key, Object present, List<LogRow> rows, Set<Link> links) {
    if (present instanceof Document.State document) {
      for (LogRow row : rows) {
        if (row.entry() instanceof LogEntry.Event event) {
          DocumentEvent decoded = (DocumentEvent) type.events().decode(event.record().payload());
          links.add(link(key, Document.ifLast(document, decoded, event.record().dot())));
        }
      }
    } else if (rows.size() != 1 || !hasLeftPresentState(type, key, rows.get(0))) {
      partition
          .entities()
          .stateReader()
          .atOrigins(type, key, rows, state -> links.add(link(key, state)));
    }
  }

  /** Returns whether a row's origin had all other rows of its entity, which saves a fold. */
  private boolean hasLeftPresentState(EntityType<?, ?, ?> type, String key, LogRow row) {
    ReadLevel stored = ReadLevel.session(SessionToken.of(partition.database().held()));
    var present = partition.entities().get(type, Keys.idOf(key)).get(stored, null);
    return partition
        .database()
        .heldAt(row)
        .covers(present.toCompletableFuture().join().token().positions());
  }

  private List<LogRow> rows(String key, long after) {
    return partition.database().entityRows(key, after, PAGE, PAGE_BYTES);
  }

  private Link link(String key, Object state) {
    return rules.link(Keys.typeOf(key), Keys.idOf(key), state);
  }
}
