package dev.converge.node.access;

import dev.converge.crdt.clock.VersionVector;
import dev.converge.node.derived.PendingChanges;
import dev.converge.node.entity.Document;
import dev.converge.node.entity.Document.Status;
import dev.converge.node.entity.DocumentEvent;
import dev.converge.node.security.access.AccessRules;
import dev.converge.node.security.access.Chain.Link;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.Partition;
import dev.converge.pekko.wire.Keys;
import dev.converge.pekko.wire.LogEntry;
import dev.converge.pekko.wire.LogRow;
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
      if (!(state instanceof Document.State present)
          || present.status() != Status.LIVE
          || !file.read(reads -> reads.links().hasChildren(key))) {
        return Set.of();
      }
      if (change == null) {
        return Set.of(Link.none(key));
      }
      Set<Link> passed = ofRows(type, key, present, change.firstPosition(), reached);
      if (early != null) {
        passed.add(early);
      }
      passed.remove(link(key, present));
      return passed;
    } catch (SQLException | RuntimeException unreadable) {
      return Set.of(Link.none(key));
    }
  }

  private Set<Link> ofRows(
      EntityType<?, ?, ?> type,
      String key,
      Document.State present,
      long first,
      VersionVector reached)
      throws SQLException {
    Set<Link> links = new HashSet<>();
    for (List<LogRow> page = rows(key, first - 1);
        !page.isEmpty();
        page = rows(key, page.get(page.size() - 1).position())) {
      for (LogRow row : page) {
        if (row.lsn() > reached.get(row.origin())) {
          replacedEarly.put(key, file.read(reads -> reads.links().of(key)));
          return links;
        }
        if (row.entry() instanceof LogEntry.Event event) {
          DocumentEvent decoded = (DocumentEvent) type.events().decode(event.record().payload());
          links.add(link(key, Document.ifLast(present, decoded, event.record().dot())));
        }
      }
    }
    return links;
  }

  private List<LogRow> rows(String key, long after) {
    return partition.database().entityRows(key, after, PAGE, PAGE_BYTES);
  }

  private Link link(String key, Document.State state) {
    return rules.link(Keys.typeOf(key), Keys.idOf(key), state);
  }
}
