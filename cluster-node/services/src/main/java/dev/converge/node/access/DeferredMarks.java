package dev.converge.node.access;

import dev.converge.crdt.clock.VersionVector;
import dev.converge.node.changes.KeySelection;
import dev.converge.pekko.SessionToken;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The steps since the last transaction of a {@link GroupFile}, which have only marked existing
 * entries as changed. Any thread may call {@link #changed}; the rest is for the file's writer.
 */
final class DeferredMarks {
  /** Less than the steps that {@link GroupFile#prune} keeps, so it never thins out these. */
  static final int MOST = 2_000;

  private record Step(long number, VersionVector upTo) {}

  /** The last step of each entry, by group and entity. */
  private final Map<String, Map<String, Step>> entries = new ConcurrentHashMap<>();

  private final List<Step> steps = new ArrayList<>();
  private int size;

  /** Returns whether the marks of these entities, given with their groups, are within the bound. */
  boolean hasRoom(Map<String, Set<String>> changed) {
    return size + changed.values().stream().mapToInt(Set::size).sum() <= MOST;
  }

  void add(long number, VersionVector upTo, Map<String, Set<String>> changed) {
    Step step = new Step(number, upTo);
    steps.add(step);
    for (Map.Entry<String, Set<String>> entity : changed.entrySet()) {
      for (String group : entity.getValue()) {
        entries.computeIfAbsent(group, _ -> new ConcurrentHashMap<>()).put(entity.getKey(), step);
        size++;
      }
    }
  }

  /** Returns a new list of the wanted entities that changed in these groups after a cursor. */
  List<String> changed(Set<String> groups, VersionVector position, KeySelection want) {
    List<String> found = new ArrayList<>();
    for (String group : groups) {
      entries
          .getOrDefault(group, Map.of())
          .forEach((key, step) -> {
            if (!position.covers(step.upTo()) && want.has(key)) {
              found.add(key);
            }
          });
    }
    return found;
  }

  /** Writes the rows that the steps would have written one by one. */
  void store(StatementCache sql) throws SQLException {
    for (Step step : steps) {
      sql.update(
          "INSERT INTO step VALUES (?, ?)", step.number(), SessionToken.of(step.upTo()).text());
    }
    for (Map.Entry<String, Map<String, Step>> group : entries.entrySet()) {
      for (Map.Entry<String, Step> entry : group.getValue().entrySet()) {
        sql.update(
            "UPDATE entry SET step = ? WHERE grp = ? AND entity = ?",
            entry.getValue().number(),
            group.getKey(),
            entry.getKey());
      }
    }
  }
}
